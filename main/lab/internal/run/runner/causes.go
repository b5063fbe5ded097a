package runner

import (
	"cmp"
	"path"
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
func (f FailedSeed) Beyond() bool {
	return f.Class != Race && (!f.Tally.Job.Scenario.Course || f.Excused)
}

// MostTelling returns a failure for each symptom in each tally, in the order in which to fix them:
// the course's tests, then usual cluster sizes, and within these safety before progress before
// cost. Among equals, the best evidence comes first, then a run that can be repeated, the fewest
// stalls and the shortest run.
func MostTelling(tallies []*Tally) (all []FailedSeed) {
	ranks := map[*Failure][]int{}
	for _, t := range tallies {
		for _, f := range t.Failures() {
			failed := FailedSeed{t, f}
			all = append(all, failed)
			ranks[f] = []int{asInt(failed.Beyond()), asInt(f.UnusualSize), f.urgency(),
				-f.evidence(), asInt(t.Job.Scenario.Races), f.Report().Stalled, f.Events}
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

// A Group has the failures with one cause, the most telling first.
type Group []FailedSeed

// Groups sorts all failures of the tallies into groups, the most telling first. Failures belong
// together if their acts are at one place, and their checks are of one [contract.Kind]. So do
// those that read alike. One without a place joins the first group that breaks its rule.
func Groups(tallies []*Tally) (groups []Group) {
	type key struct {
		suite   string
		urgency int
		Symptom
	}
	index := map[key]int{}
	for _, f := range MostTelling(tallies) {
		f.grouped = new(f.Symptom())
		_, inTraceback := path.Split(f.grouped.Place)
		f.Place = cmp.Or(PlaceOf(&f.Report().Failure), inTraceback)
		k := key{f.Tally.Job.Scenario.Suite, f.urgency(), f.Symptom()}
		k.Then = ""
		placeless := k
		if k.Place != "" && !f.Crashed() {
			k.Rule, placeless.Place = "", ""
		}
		_, known := index[k]
		if i := slices.IndexFunc(groups, f.readsLike); !known && i >= 0 {
			index[k] = i
		} else if !known {
			index[k] = len(groups)
			groups = append(groups, nil)
		}
		if _, ok := index[placeless]; !ok {
			index[placeless] = index[k]
		}
		groups[index[k]] = append(groups[index[k]], f)
	}
	return groups
}

// readsLike reports whether a group begins with the failure's headline, at the same line of code.
func (f FailedSeed) readsLike(g Group) bool {
	own, _ := ActOf(&f.Report().Failure)
	other, _ := ActOf(&g[0].Report().Failure)
	return f.Place != "" && f.Place == g[0].Place && own.Code == other.Code && f.sameRule(g)
}

func (f FailedSeed) sameRule(g Group) bool {
	return f.Rule() == g[0].Rule() || (f.Headline != "" && f.Headline == g[0].Headline)
}

// ByRule splits a group by the rules that its failures break, unless these have one headline.
func (g Group) ByRule() (parts []Group) {
	for _, f := range g {
		i := slices.IndexFunc(parts, f.sameRule)
		if i < 0 {
			i = len(parts)
			parts = append(parts, nil)
		}
		parts[i] = append(parts[i], f)
	}
	return parts
}

// Sequels returns a failure of the group for each check that has failed later in its run, and
// that no failure of the groups begins with. It may have a cause of its own.
func (g Group) Sequels(groups []Group) (some Group) {
	all := slices.Concat(groups...)
	for _, f := range g {
		then := f.Symptom().Then
		listed := func(o FailedSeed) bool { return o.Rule() == then }
		same := func(o FailedSeed) bool { return o.Symptom().Then == then }
		if then != "" && !slices.ContainsFunc(all, listed) && !slices.ContainsFunc(some, same) {
			some = append(some, f)
		}
	}
	return some
}
