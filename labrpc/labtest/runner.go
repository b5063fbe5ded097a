package labtest

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

// A runner runs one seed of one scenario. To run a variation, copy the runner and change the copy.
type runner struct {
	t        *testing.T
	suite    *Suite
	scenario Scenario
	seed     int64

	faults         fault.Schedule  // if not nil, replaces the faults that the scenario injects
	plan           *sim.Plan       // if not nil, the saved faults and requests to replay
	addedFaults    fault.Added     // faults in addition to the scenario's: see -lab.inject
	unwrittenParts []contract.Part // parts of the lab to omit, besides those of -lab.unwritten

	// reproOverride, if not empty, replaces the command that reports give for reproducing the run.
	reproOverride string
	// displaySink, if not nil, receives the display-only events, which checks don't see.
	displaySink func(sim.Event)
	// checkTime, if not zero, shortens the time limit of the linearizability check.
	checkTime time.Duration
	// stopAtFirstViolation ends the run at any failed check, even one that the MIT course's test
	// does not make.
	stopAtFirstViolation bool
}

// countExpectedViolations names the counter of the violations that [Scenario.Breaks] demands.
const countExpectedViolations = "broken"

// label returns the name of the run, such as "raft/TestBackup2B seed=7".
func (r *runner) label() string {
	return fmt.Sprintf("%s/%s seed=%d", r.suite.Name, displayName(r.scenario.Name), r.seed)
}

// run runs the seed and judges the outcome. A failing seed is run again to record a trace. If
// twice is true, a passing seed is run again to check that it is deterministic.
func (r *runner) run(twice bool) *result {
	began := time.Now()
	var events eventLog
	var sink func(sim.Event)
	if twice {
		sink = events.add
	}
	res := r.runOnce(*flags.trace, sink)
	res.WallNS = time.Since(began).Nanoseconds()

	forgiven := r.rerunIfRareMiss(res, twice)
	if forgiven != nil {
		return forgiven
	}
	if r.addedFaultsHideFailure(res) {
		r.addedFaults = fault.Added{}
		res = r.run(twice)
		res.markAddedFaults()
		return res
	}

	switch {
	case res.isFrozen():
		res.fail(r, freezeViolation(res), evidence{})
	case r.needsMoreCheckTime(res):
		res.fail(r, res.violation, evidence{})
	case r.isExpectedViolation(res.violation):
		res.Counters[countExpectedViolations]++
	case res.violation != nil:
		r.failWithTrace(res)
		r.markIfBeyondCourse(res)
	case twice:
		r.checkDeterminism(res, &events)
	}

	if res.OK && *flags.page != "" {
		res.Page = renderPage(r.tracePath(*flags.trace))
		printNow(r.t, r.label()+": "+res.Page)
	}
	return res
}

// addedFaultsHideFailure reports whether added faults have stopped the scenario before it could
// fail. To find out, it runs the seed without them.
func (r *runner) addedFaultsHideFailure(res *result) bool {
	if res.violation != nil || !res.wasCutShort() {
		return false
	}
	baseline := *r
	baseline.addedFaults = fault.Added{}
	return !baseline.runOnce("", nil).endedCleanly()
}

// needsMoreCheckTime reports whether the linearizability check has hit a shortened time limit.
func (r *runner) needsMoreCheckTime(res *result) bool {
	return r.checkTime > 0 && res.isUndecided()
}

// isExpectedViolation reports whether v is a violation that [Scenario.Breaks] demands. A panic, or
// a problem of the test itself, does not count.
func (r *runner) isExpectedViolation(v *sim.Violation) bool {
	return r.scenario.Breaks && v != nil && v.Check != sim.NoPanic && sim.Shrinkable(v.Check)
}

// retryUntilFailure calls run until the run freezes or fails the named check, and returns the last
// result. It makes only one attempt if the code is deterministic, or is being debugged.
func (r *runner) retryUntilFailure(check string, run func() *result) *result {
	const maxAttempts = 10
	attempts := 1
	if r.suite.MayDiffer && *flags.breakAt == 0 {
		attempts = maxAttempts
	}

	var res *result
	for range attempts {
		res = run()
		if res.isFrozen() || failedCheck(res.violation, check) {
			break
		}
	}
	return res
}

// runOnce simulates the seed once, and does not judge the outcome. It writes a trace to traceDir,
// unless that is empty, and passes each event to sink, unless that is nil.
func (r *runner) runOnce(traceDir string, sink func(sim.Event)) *result {
	isTraced := traceDir != ""

	// Late messages are tracked only for a report's timeline, and not if the suite writes its own.
	sc := r.scenario
	var lateMessages *lateTracker
	hasStory := isTraced || r.displaySink != nil
	if hasStory && r.suite.Tell == nil && !r.suite.TellsFaults {
		lateMessages = &lateTracker{}
		sc = withSetup(sc, lateMessages.watch)
	}

	config := r.simConfig(isTraced)
	config.Play = sc.Play
	config.Sink = sink
	var recording *traceFile
	var traceErr error
	if isTraced {
		recording, traceErr = r.startTrace(traceDir)
	}
	if recording != nil {
		config.Recording = recording
	}

	res := newResult(r, sim.Run(r.t, config, sc.Run))
	res.lateMessages = lateMessages

	if recording != nil && !res.isFrozen() { // A frozen run may still write to the trace.
		panicErr := catchPanic(func() { traceErr = r.finishTrace(recording, res) })
		if panicErr != nil {
			traceErr = errors.Join(panicErr, recording.file.Close())
		}
	}
	res.traceErr = traceErr
	if traceErr != nil && res.violation == nil {
		res.violation = newViolation(checkTrace, contract.Verbatim(traceErr.Error()))
	}
	return res
}
