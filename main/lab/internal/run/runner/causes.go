package runner

import (
	"cmp"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// A FailedSeed is a failure with the tally of its scenario.
type FailedSeed struct {
	Tally *Tally
	*Failure
}

// Beyond reports whether the failure goes beyond what the course asks.
func (f FailedSeed) Beyond() bool { return !f.Tally.Job.Scenario.Course || f.Excused }

// MostTelling returns a failure for each symptom in each tally, in the order in which to fix them:
// the course's tests, then usual cluster sizes, and within these safety before progress before
// cost. Among equals, the best evidence comes first, then the fewest stalls and the shortest run.
func MostTelling(tallies []*Tally) (all []FailedSeed) {
	ranks := map[*Failure][]int{}
	for _, t := range tallies {
		for _, f := range t.Failures() {
			failed := FailedSeed{t, f}
			all = append(all, failed)
			ranks[f] = []int{asInt(failed.Beyond()), asInt(f.UnusualSize), f.urgency(),
				-f.evidence(),
				f.Report().Stalled, f.Events}
		}
	}
	slices.SortStableFunc(all, func(a, b FailedSeed) int {
		return slices.Compare(ranks[a.Failure], ranks[b.Failure])
	})
	return all
}

func asInt(b bool) int {
	if b {
		return 1
	}
	return 0
}

// urgency returns the rank of a failure's kind, from 0 for the most urgent.
func (f *Failure) urgency() int {
	kind := f.Report().Kind
	switch {
	case f.Undecided():
		kind = contract.Setup
	case kind != "":
	case f.Hangs(): // the result of an earlier release has only a class
		kind = contract.Liveness
	case f.Died() || f.Class == contract.Violation || f.Class == contract.Panic:
		kind = contract.Safety
	default:
		kind = contract.Setup
	}
	return slices.Index([]contract.Kind{contract.Safety, contract.Liveness, contract.Space,
		contract.Cost, contract.Setup}, kind)
}

// evidence returns how closely a report leads to the mistake: 3 if the code fails at a line that
// it shows, 2 if it quotes the node at fault, 1 if it quotes anything, and otherwise 0.
func (f *Failure) evidence() int {
	switch r, s := f.Report(), f.Symptom(); {
	case f.Crashed() && s.Place != "", s.Rule == sim.NoDeadlock, s.Rule == sim.TimeGoesOn:
		return 3
	case r.Code != nil:
		return 1 + asInt(r.Nodes != nil)
	}
	return 0
}

// A Group has failures that look alike, the most telling first.
type Group []FailedSeed

// Groups sorts all failures of the tallies into groups, the most telling first. Failures belong
// together if their traces show the same mistake. One whose trace shows none goes with the first
// that has the same symptom.
func Groups(tallies []*Tally) (groups []Group) {
	type key struct {
		suite, mistake string
		symptom        Symptom
	}
	telling := MostTelling(tallies)
	bySymptom := func(f FailedSeed) key {
		return key{suite: f.Tally.Job.Scenario.Suite, symptom: f.Symptom()}
	}
	mistakes := map[key]string{}
	for _, f := range telling {
		f.grouped = new(f.Symptom())
		mistakes[bySymptom(f)] = cmp.Or(mistakes[bySymptom(f)], f.Mistake)
	}
	index := map[key]int{}
	for _, f := range telling {
		k := bySymptom(f)
		if mistake := cmp.Or(f.Mistake, mistakes[k]); mistake != "" {
			k = key{suite: k.suite, mistake: mistake}
		}
		if _, ok := index[k]; !ok {
			index[k], groups = len(groups), append(groups, nil)
		}
		groups[index[k]] = append(groups[index[k]], f)
	}
	return newRulesFirst(groups)
}

// newRulesFirst moves a group behind the others if an earlier one breaks the same rule. One fix
// often mends both, and the screen has room for few. Panics in different lines stay in place.
func newRulesFirst(groups []Group) []Group {
	var fresh, repeated []Group
	seen := map[[2]string]bool{}
	for _, g := range groups {
		rule := [2]string{g[0].Tally.Job.Scenario.Suite, g[0].Rule()}
		if seen[rule] && !g[0].Crashed() {
			repeated = append(repeated, g)
		} else {
			seen[rule], fresh = true, append(fresh, g)
		}
	}
	return append(fresh, repeated...)
}
