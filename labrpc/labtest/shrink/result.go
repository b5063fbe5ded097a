package shrink

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// Result is the output of [Shrink].
type Result struct {
	Case         *Case         // smallest failing case that was found
	Outcome      *sim.Outcome  // outcome of running Case
	FaultsBefore int           // number of faults in the original run
	OpsBefore    int           // number of client operations in the original run
	Faults       int           // number of faults in a run of Case
	Ops          int           // number of client operations in a run of Case
	Sizes        string        // scenario parameters that were reduced, as in "files 8 to 1"
	Runs         int           // number of runs that shrinking took
	Took         time.Duration // real time that shrinking took
	Stopped      bool          // whether time ran out, so that a smaller case may exist

	// sizesMessage is the translatable form of Sizes. It is a pointer to keep Result comparable.
	sizesMessage *contract.Message
}

// buildResult returns the Result for s.best, the smallest failing case. before is the outcome of
// the original run. buildResult also fills in the case's Comments and Release, which are written
// to the case's file.
func (s *shrinker) buildResult(before *sim.Outcome) *Result {
	// A script lists the faults and client operations of a run. Only their numbers matter here, so
	// it makes no difference whether simultaneous items are spread apart in time.
	const spreadApart = true
	scriptBefore := before.Script(spreadApart)
	sizes := describeSizes(before.Sizes, s.best.Sizes)
	r := &Result{
		Case:         s.best,
		Outcome:      s.bestOutcome,
		FaultsBefore: len(replaceStalls(scriptBefore.Faults(), before.Stalls)),
		OpsBefore:    len(scriptBefore.Ops),
		Faults:       len(s.best.Faults),
		Ops:          len(s.best.Ops),
		Sizes:        sizes.String(),
		Runs:         s.runs,
		sizesMessage: &sizes,
	}
	unlistedFaults := 0
	if !s.best.Played {
		// The case does not list everything, because the scenario's code adds faults and
		// operations of its own. So count what happened in the run.
		script := s.bestOutcome.Script(spreadApart)
		r.Faults = len(script.Faults())
		r.Ops = len(script.Ops)
		unlistedFaults = len(script.Own) // the faults that the scenario's code caused
	}

	s.best.Release = contract.Release
	s.best.Comments = []string{fmt.Sprintf("%s seed=%d, shrunk from %s. It may be edited.",
		s.best.Name(), s.best.Seed, r.describeCounts())}
	if unlistedFaults > 0 {
		s.best.Comments = append(s.best.Comments, fmt.Sprintf(
			"Not listed: %s that the scenario's code causes.", formatFaultCount(unlistedFaults)))
	}
	return r
}

// describeSizes lists the old and new value of each parameter in after, as in "files 8 to 1".
func describeSizes(before, after map[string]int) contract.Message {
	var texts []contract.Message
	for _, name := range slices.Sorted(maps.Keys(after)) {
		texts = append(texts,
			contract.Say("%s %d to %d", contract.Term(name), before[name], after[name]))
	}
	return contract.Join(", ", texts...)
}

// describeCounts returns a phrase such as "9 faults and 40 operations to 2 and 1".
func (r *Result) describeCounts() contract.Message {
	return contract.Say("%s and %s to %d and %d",
		formatFaultCount(r.FaultsBefore), formatOperationCount(r.OpsBefore), r.Faults, r.Ops)
}

// describeReduction says how many faults and operations were removed.
func (r *Result) describeReduction() contract.Message {
	if r.Faults != r.FaultsBefore || r.Ops != r.OpsBefore {
		return contract.Say("from %s", r.describeCounts())
	}
	// Claim that nothing could be removed only if everything was tried. The shrinker can try
	// everything only in a played case, that is, a case that lists all its faults and operations.
	isEmpty := r.Faults == 0 && r.Ops == 0
	triedEverything := !r.Stopped && (isEmpty || r.Case.Played)
	if triedEverything {
		return contract.Say("no fault or operation could be left out")
	}
	return contract.Say("no fault or operation was left out")
}

// String summarizes the result in one line.
func (r *Result) String() string { return r.Message().String() }

// Message is like [Result.String], but returns a translatable message.
func (r *Result) Message() contract.Message {
	summary := contract.Say("%s, in %s and %.1f s",
		r.describeReduction(), pluralize(r.Runs, "%d run", "%d runs"), r.Took.Seconds())

	// Use the translatable form of Sizes, unless the caller has changed that field.
	sizes := contract.Verbatim(r.Sizes)
	if r.sizesMessage != nil && r.sizesMessage.String() == r.Sizes {
		sizes = *r.sizesMessage
	}
	summary = contract.Join("; ", summary, sizes)

	if r.Stopped {
		return contract.Say("%s; the time ran out, and a larger budget may leave less", summary)
	}
	return summary
}
