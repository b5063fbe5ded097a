package labtest

import (
	"slices"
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

	// stoppedEarly is true if the run is a replay that reached the end of its case without a
	// violation, and so has not run the rest of its scenario.
	stoppedEarly bool

	addedFaults  fault.Added // the faults of -lab.inject
	serverCount  int         // number of servers
	networkBytes int64       // number of bytes that the network has carried

	// lateMessages tracks overtaken messages as possible causes of a failure. It is set only if
	// the run builds a timeline of events, and the suite does not supply its own text for that
	// timeline.
	lateMessages *lateTracker

	// timeline lists the noteworthy events of a failed run, for the report. It is empty if the run
	// was not traced, or if the report shows only the raw last events.
	timeline contract.Field
}

// newResult returns the result of a run that has just ended. The result's field OK starts as true,
// even after a violation. The caller decides whether the run failed, and if so calls
// [result.fail].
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
			Struck:    outcome.Struck,
			Figures:   outcome.Figures,
			Counters:  outcome.Counters,
			Overall:   outcome.Overall,
			Repro:     reproCommand(r),
		},
		outcome:      outcome,
		violation:    outcome.Violation,
		serverCount:  len(outcome.Machines),
		networkBytes: outcome.Bytes,
		addedFaults:  r.addedFaults,
	}
	if r.scenario.Breaks {
		// Overall holds quotas: minimums for the sums of counters over all seeds. This scenario is
		// expected to violate a check, which ends a run early. Its only quota is therefore one
		// such violation.
		res.Overall = map[string]int64{countExpectedViolations: 1}
	}

	// If the code did something that the simulator does not support, describe that in Unmodelled.
	violation := outcome.Violation
	if violation != nil && violation.Check == contract.Modelled {
		res.Unmodelled = violation.Failure.What.String()
	} else if outcome.Unmodelled {
		res.Unmodelled = outcome.Frozen
	}
	if !r.addedFaults.IsZero() && r.plan == nil {
		res.countAddedFaults()
	}
	if r.suite.Foreign {
		// The code under test is not the reference implementation, for which the quotas were
		// tuned. A run in which too little happened is then inconclusive instead of failed.
		res.Overall = nil
		if violation != nil && violation.Check == sim.NotVacuous {
			res.markInconclusive(violation.Failure.What.String())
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
	// The totals of -lab.inject classify passing runs by how much they tested. Remove this run
	// from its class.
	delete(res.Counters, res.coverageCounter())
	res.Class = classOf(v.Check)
	res.Check = v.Check
	res.Page = ev.pagePath
	res.Report = newFullReport(r.label(), v, ev)
	res.addFields(contract.NewField(contract.TestField, contract.Verbatim(r.scenario.source())))
}

// addFields adds fields to the report of a failed run.
func (res *result) addFields(fields ...contract.Field) {
	res.Report.More = append(res.Report.More, fields...)
	res.Failure = res.Report.In(nil)
}

// replaceEventsWithTimeline replaces the list of last events in the report by res.timeline. It
// does nothing if the timeline is empty.
func (res *result) replaceEventsWithTimeline() {
	if res.timeline.Lines == nil {
		return
	}
	res.Report.More = slices.DeleteFunc(res.Report.More,
		func(f contract.Field) bool { return f.Label == contract.EventsField })
	res.addFields(res.timeline)
}

// isFrozen reports whether the simulator had to abandon the run, for example because virtual time
// stopped advancing.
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
	return v.Blamed[0] // This check blames only the operation with the wrong answer.
}

// anyFailed reports whether at least one of the runs has failed.
func anyFailed(results []*result) bool {
	return slices.ContainsFunc(results, func(res *result) bool { return !res.OK })
}
