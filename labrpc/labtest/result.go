package labtest

import (
	"slices"
	"testing"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/checks"
	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/sim"
)

// A result holds the verdict, statistics and report of one run. The embedded part is what
// -lab.results writes.
type result struct {
	contract.Result
	outcome   *sim.Outcome   // the simulator's record; dropped when the seed is finished
	violation *sim.Violation // nil if no check has failed
	evidence  evidence       // the commands and files that the failure's report lists

	traceErr    error         // the reason why the trace could not be written
	traceTime   time.Duration // wall-clock time spent on recording the failure's trace
	printed     bool          // whether the report has been printed
	isSavedCase bool          // whether the run is a regression test

	addedFaults fault.Added    // the faults of -lab.inject
	ownFaults   fault.Schedule // the faults that the scenario's code has caused; set only with -v
	servers     int            // number of servers
	bytes       int64          // number of bytes that the network has carried

	// lateMessages tracks overtaken messages as possible causes of a failure. It is set only in a
	// traced run of a suite without [Suite.Tell] and [Suite.TellsFaults].
	lateMessages *lateTracker

	// story is the timeline for the report. It may be empty: see [runner.finishTrace].
	story contract.Field
}

// newResult returns the result of a run that has just ended. Its field OK is true, even after a
// violation, until the caller has judged the run and called [result.fail].
func newResult(r *runner, outcome *sim.Outcome) *result {
	res := &result{
		Result: contract.Result{
			Suite:     r.suite.Name,
			Scenario:  r.scenario.Name,
			Seed:      r.seed,
			Digest:    outcome.Digest,
			OK:        true,
			VirtualNS: outcome.Ended.Nanoseconds(),
			Events:    outcome.Events,
			Faults:    outcome.Hits,
			Counters:  outcome.Counters,
			Overall:   outcome.Overall,
			Repro:     reproCommand(r),
		},
		outcome:     outcome,
		violation:   outcome.Violation,
		servers:     len(outcome.Machines),
		bytes:       outcome.Bytes,
		addedFaults: r.addedFaults,
	}
	if printsReports() && testing.Verbose() {
		res.ownFaults = outcome.Script(false).Own
	}
	if r.scenario.Breaks {
		// These runs end at the expected violation, so the scenario's other quotas can't apply.
		res.Overall = map[string]int64{countExpectedViolations: 1}
	}

	violation := outcome.Violation
	if violation != nil && violation.Check == contract.Modelled {
		res.Unmodelled = violation.Text
	} else if outcome.Unmodelled {
		res.Unmodelled = outcome.Frozen
	}
	if !r.addedFaults.IsZero() && r.plan == nil {
		res.countAddedFaults()
	}
	if r.suite.Foreign {
		// Only the reference implementation has to meet the scenario's quotas.
		res.Overall = nil
		if violation != nil && violation.Check == sim.NotVacuous {
			res.markInconclusive(violation.Text)
		}
	}
	return res
}

// markInconclusive discards the run's violation, and records why the run has tested nothing.
func (res *result) markInconclusive(reason string) {
	res.Untried = reason
	res.Class = contract.Untried
	res.violation = nil
}

// fail marks the run as failed with the violation v, and builds its report.
func (res *result) fail(r *runner, v *sim.Violation, ev evidence) {
	if ev.command == "" {
		ev.command = reproCommand(r)
	}
	res.OK = false
	res.violation = v
	res.evidence = ev
	delete(res.Counters, res.coverageCounter()) // Failed runs are totaled separately.
	res.Class = classOf(v.Check)
	res.Check = v.Check
	res.Page = ev.page
	res.Report = newFullReport(r.label(), v, ev)
	res.addFields(contract.NewField(contract.TestField, contract.Verbatim(r.scenario.source())))
}

// addFields adds fields to the report of a failed run.
func (res *result) addFields(fields ...contract.Field) {
	res.Report.More = append(res.Report.More, fields...)
	res.Failure = res.Report.In(nil)
}

// replaceEventsWithStory replaces the list of last events in the report by res.story, if it is
// set.
func (res *result) replaceEventsWithStory() {
	if res.story.Lines == nil {
		return
	}
	res.Report.More = slices.DeleteFunc(res.Report.More,
		func(f contract.Field) bool { return f.Label == contract.EventsField })
	res.addFields(res.story)
}

// isFrozen reports whether the simulator had to abandon the run: see [sim.Outcome.Frozen].
func (res *result) isFrozen() bool { return res.outcome.Frozen != "" }

// endedCleanly reports whether the run has ended without a violation and without freezing.
func (res *result) endedCleanly() bool { return res.violation == nil && !res.isFrozen() }

// isUndecided reports whether the linearizability check has run out of time.
func (res *result) isUndecided() bool {
	return res.violation != nil && res.violation.Failure.Undecided
}

// firstFailedCheck returns the name of the first check that a failed run has violated.
func (res *result) firstFailedCheck() string {
	if res.Report.Check != "" {
		return res.Report.Check
	}
	return res.Check
}

// wrongAnswer returns the operation whose answer is not linearizable. It returns nil for any other
// failure, and if the run did not track possible causes (res.lateMessages is nil).
func (res *result) wrongAnswer() *linear.Operation {
	v := firstViolation(res.violation)
	if res.lateMessages == nil || v == nil {
		return nil
	}
	if v.Check != checks.Linearizability || len(v.Blamed) == 0 {
		return nil
	}
	return v.Blamed[0]
}

// anyFailed reports whether at least one of the runs has failed.
func anyFailed(results []*result) bool {
	return slices.ContainsFunc(results, func(res *result) bool { return !res.OK })
}
