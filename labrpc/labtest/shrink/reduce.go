package shrink

import (
	"maps"
	"runtime"
	"slices"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

// reduce removes whatever the failure does not need from the best case, which is the smallest
// failing case so far. It first reduces the scale of the run, and then the lists of faults and
// client operations.
func (s *shrinker) reduce() {
	if s.best.Played { // Only a case that lists all its operations can run on fewer machines.
		s.reduceMachines()
	} else {
		s.reduceSizes()
	}
	// The list begins with the faults on which the scenario's code relies. Those must stay.
	removableFaults := s.best.Faults[len(s.requiredFaults):]
	reduceList(s, removableFaults, func(c *Case, faults []fault.Fault) {
		c.Faults = append(slices.Clip(s.requiredFaults), faults...)
	})
	reduceList(s, s.best.Ops, func(c *Case, ops []sim.Operation) { c.Ops = ops })
}

// reduceList removes as many elements as possible from items, which are the faults or the
// operations of the best case. setList must store a shortened list in the given copy of that case.
func reduceList[T any](s *shrinker, items []T, setList func(*Case, []T)) {
	// The result of minimize is not needed, because tryBatch updates s.best along the way.
	minimize(items, runtime.GOMAXPROCS(0), func(lists [][]T) int {
		candidates := make([]*Case, len(lists))
		for i, list := range lists {
			candidates[i] = s.best.Clone()
			setList(candidates[i], slices.Clone(list))
		}
		return s.tryBatch(candidates)
	})
}

// reduceSizes lowers each size parameter of the scenario, such as its number of input files.
func (s *shrinker) reduceSizes() {
	for _, name := range slices.Sorted(maps.Keys(s.bestOutcome.Sizes)) {
		for adopted := true; adopted; {
			adopted = s.trySmallerSize(name)
		}
	}
}

// trySmallerSize tries to lower the named size parameter once, and reports whether it succeeded.
func (s *shrinker) trySmallerSize(name string) bool {
	for _, size := range smallerCounts(s.bestOutcome.Sizes[name]) {
		adopted := s.tryChange(func(c *Case) {
			if c.Sizes == nil {
				c.Sizes = map[string]int{}
			}
			c.Sizes[name] = size
		})
		if adopted {
			return true
		}
	}
	return false
}

// smallerCounts returns the positive numbers to try in place of n, smallest first.
func smallerCounts(n int) []int {
	if n <= 1 {
		return nil
	}
	return []int{1, n / 2, n - 1}
}
