package runner

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// A FailedSeed is a failure together with the tally of its scenario.
type FailedSeed struct {
	Tally *Tally
	*Failure
}

// IsBeyondCourse reports whether the tests of the MIT course would not detect the failure. That is
// the case if the scenario or the failed check is our own addition. A data race is never beyond
// the course, which forbids races.
func (f FailedSeed) IsBeyondCourse() bool {
	return f.Class != Race && (!f.Tally.Job.Scenario.Course || f.PassesCourse)
}

// RankFailures returns one failure for each symptom of each tally, in the order in which a student
// should fix them.
func RankFailures(tallies []*Tally) []FailedSeed {
	var failures []FailedSeed
	ranks := map[*Failure][]int{}
	for _, tally := range tallies {
		for _, failure := range tally.Failures() {
			failed := FailedSeed{Tally: tally, Failure: failure}
			failures = append(failures, failed)
			ranks[failure] = failed.rank()
		}
	}
	slices.SortStableFunc(failures, func(a, b FailedSeed) int {
		return slices.Compare(ranks[a.Failure], ranks[b.Failure])
	})
	return failures
}

// rank returns the sort key of the failure, with the most important criterion first. In each
// criterion, the lower value comes first.
func (f FailedSeed) rank() []int {
	return []int{
		lastIf(f.IsBeyondCourse()),
		lastIf(f.UnusualSize),
		slices.Index(kindsByUrgency, f.kind()),
		int(f.evidence()),
		lastIf(f.Tally.Job.Scenario.Races), // Runs that look for races cannot be reproduced.
		f.Report().Stalled,                 // Prefer runs with fewer delayed goroutines.
		f.Events,                           // Prefer shorter runs.
	}
}

// lastIf returns a sort key that puts the items for which condition holds after all others.
func lastIf(condition bool) int {
	if condition {
		return 1
	}
	return 0
}

// kindsByUrgency lists the kinds of checks, the most urgent first.
var kindsByUrgency = []contract.Kind{
	contract.Safety, contract.Liveness, contract.Space, contract.Cost, contract.Setup,
}

// kind returns the kind of the failed check.
func (f *Failure) kind() contract.Kind {
	if f.Undecided() {
		return contract.Setup
	}
	if kind := f.Report().Kind; kind != "" {
		return kind
	}

	// Results from earlier releases have no kind, so it is derived from the class.
	if f.FrozeOrTimedOut() {
		return contract.Liveness
	}
	if f.ProcessDied() || f.Class == contract.Violation || f.Class == contract.Panic {
		return contract.Safety
	}
	return contract.Setup
}

// An evidenceLevel says how directly a report points to the bug. Lower is better.
type evidenceLevel int

const (
	showsFailingLine evidenceLevel = iota // The code crashes or hangs at a known line.
	quotesFaultyNode                      // The report quotes code and names the faulty node.
	quotesCode
	quotesNothing
)

// evidence returns how directly the failure's report points to the bug.
func (f *Failure) evidence() evidenceLevel {
	report := f.Report()
	symptom := f.Symptom()
	crashesAtLine := f.PanickedOrDied() && symptom.Location != ""
	hangsAtLine := symptom.FirstCheck == sim.NoDeadlock || symptom.FirstCheck == sim.TimeGoesOn
	switch {
	case crashesAtLine || hangsAtLine:
		return showsFailingLine
	case report.Code != nil && report.Nodes != nil:
		return quotesFaultyNode
	case report.Code != nil:
		return quotesCode
	default:
		return quotesNothing
	}
}
