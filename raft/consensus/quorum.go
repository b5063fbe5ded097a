package consensus

import (
	"math"
	"slices"
)

// voters are the servers whose votes count: one set of IDs, which usually has all servers. While
// the members are being changed there are two sets, and a quorum needs a majority of each (§6).
type voters [][]int

func (v voters) has(id int) bool {
	return slices.ContainsFunc(v, func(set []int) bool { return slices.Contains(set, id) })
}

// others returns the voters except one, in order.
func (v voters) others(except int) []int {
	all := slices.Concat(v...)
	slices.Sort(all)
	return slices.DeleteFunc(slices.Compact(all), func(id int) bool { return id == except })
}

// quorumReached returns the largest value that a quorum has reached. For matchIndex it is the N of
// Figure 2: "there exists an N such that a majority of matchIndex[i] ≥ N".
func (v voters) quorumReached(value func(id int) int) int {
	reached := math.MaxInt
	for _, set := range v {
		values := make([]int, 0, 8)
		for _, id := range set {
			values = append(values, value(id))
		}
		slices.Sort(values)
		reached = min(reached, values[len(set)-majority(set)])
	}
	return reached
}

// isQuorum reports whether the servers for which is returns true are a quorum.
func (v voters) isQuorum(is func(id int) bool) bool {
	for _, set := range v {
		count := 0
		for _, id := range set {
			if is(id) {
				count++
			}
		}
		if count < majority(set) {
			return false
		}
	}
	return true
}

// majority returns the size of a majority of a set.
func majority(set []int) int { return len(set)/2 + 1 }
