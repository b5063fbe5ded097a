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
	addedFaults    fault.Added     // the extra faults requested with -lab.inject
	unwrittenParts []contract.Part // parts of the lab to omit, besides those of -lab.unwritten

	// isPoint says that the run is one of a sweep. It then has a trace only if it fails.
	isPoint bool
	// reproOverride, if not empty, replaces the command that reports give for reproducing the run.
	reproOverride string
	// displaySink, if not nil, receives the display-only events, which checks don't see.
	displaySink func(sim.Event)
	// linearizabilityTimeout, if not zero, shortens the time limit of the linearizability check.
	linearizabilityTimeout time.Duration
	// stopAtFirstViolation ends the run at the first failed check. Without it, a scenario that
	// reproduces a test of the MIT course may continue past checks that the original test does not
	// make.
	stopAtFirstViolation bool
}

// countExpectedViolations names the counter of violations in a scenario that is expected to fail
// ([Scenario.Breaks]).
const countExpectedViolations = "broken"

// label returns the name of the run, such as "raft/TestBackup2B seed=7".
func (r *runner) label() string {
	return fmt.Sprintf("%s/%s seed=%d", r.suite.Name, displayName(r.scenario.Name), r.seed)
}

// run runs the seed and judges the outcome. A failing seed is run again to record a trace. If
// verifyDeterminism is true, a passing seed is run again to check that it is deterministic.
func (r *runner) run(verifyDeterminism bool) *result {
	began := time.Now()
	var events eventLog
	var sink func(sim.Event)
	if verifyDeterminism {
		sink = events.add
	}
	dir := *flags.traceDir
	if r.isPoint {
		dir = ""
	}
	res := r.runOnce(dir, sink)
	res.WallNS = time.Since(began).Nanoseconds()

	// A run that only missed a bound on time or RPCs is forgiven if other seeds rarely miss it.
	forgiven := r.rerunIfRareMiss(res, verifyDeterminism)
	if forgiven != nil {
		return forgiven
	}
	if r.addedFaultsHideFailure(res) {
		// Report the failure that occurs without the added faults.
		r.addedFaults = fault.Added{}
		res = r.run(verifyDeterminism)
		res.markAddedFaults()
		return res
	}

	switch {
	case res.isFrozen(): // The simulator had to abandon the run.
		res.fail(r, freezeViolation(res), evidence{})
	case r.hitShortenedTimeout(res): // The caller may retry with more time, so record no trace.
		res.fail(r, res.violation, evidence{})
	case r.isExpectedViolation(res.violation):
		res.Counters[countExpectedViolations]++
	case res.violation != nil:
		r.failWithTrace(res)
		r.markIfBeyondCourse(res)
	case verifyDeterminism:
		r.checkDeterminism(res, &events)
	}

	if res.OK && *flags.pageDir != "" && !r.isPoint {
		res.Page = renderPage(r.tracePath(*flags.traceDir))
		printNow(r.t, r.label()+": "+res.Page)
	}
	return res
}

// addedFaultsHideFailure reports whether the faults of -lab.inject stopped the scenario early, and
// so hid a failure. To find out, it runs the seed without those faults.
func (r *runner) addedFaultsHideFailure(res *result) bool {
	if res.violation != nil || !res.wasCutShort() {
		return false
	}
	baseline := *r
	baseline.addedFaults = fault.Added{}
	return !baseline.runOnce("", nil).endedCleanly()
}

// hitShortenedTimeout reports whether the linearizability check has hit a shortened time limit.
func (r *runner) hitShortenedTimeout(res *result) bool {
	return r.linearizabilityTimeout > 0 && res.isUndecided()
}

// isExpectedViolation reports whether the scenario is meant to violate a check
// ([Scenario.Breaks]), and v is such a violation. A panic, or a problem of the test itself or of
// the simulator, does not count.
func (r *runner) isExpectedViolation(v *sim.Violation) bool {
	if !r.scenario.Breaks || v == nil {
		return false
	}
	return v.Check != sim.NoPanic && v.Check != contract.Modelled && sim.Shrinkable(v.Check)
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

// runOnce simulates the seed once, and does not judge the outcome. If traceDir is not empty, it
// writes a trace to that directory. If sink is not nil, it passes each event to sink.
func (r *runner) runOnce(traceDir string, sink func(sim.Event)) *result {
	isTraced := traceDir != ""

	// The timeline in a failure report shows late (overtaken) messages as possible causes. Track
	// them only if this run builds a timeline, and the suite does not supply its own text for it.
	sc := r.scenario
	var lateMessages *lateTracker
	buildsTimeline := isTraced || r.displaySink != nil
	suiteDescribesEvents := r.suite.Tell != nil || r.suite.TellsFaults
	if buildsTimeline && !suiteDescribesEvents {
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
