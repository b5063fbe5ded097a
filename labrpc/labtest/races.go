package labtest

import (
	"testing"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
)

// runRaceScenario runs one seed of a scenario that looks for data races. In such a scenario, the
// simulator does not control the order of goroutines, so the run is not reproducible. No events
// are recorded, and faults requested on the command line are ignored.
//
// The result does not include data races. Go's race detector prints them and fails the test
// directly.
func (r *runner) runRaceScenario() *result {
	r.addedFaults = fault.Added{}
	r.faults = nil
	r.linearizabilityTimeout = 0 // Use the simulator's default timeout.

	began := time.Now()
	res := r.runOnce("", nil)
	res.WallNS = time.Since(began).Nanoseconds()

	// The digest is a hash of the run's events, which were not recorded.
	res.Digest = ""
	// Overall holds the minimum counts, such as 20 elections, that the scenario's seeds must reach
	// together. Runs that are not reproducible are exempt from these minimums.
	res.Overall = nil

	// A run is frozen if the simulator had to abandon it, for example in an endless loop.
	violation := res.violation
	if res.isFrozen() {
		violation = freezeViolation(res)
	}
	if violation == nil {
		return res
	}

	// A timeout is a failure only for this project's reference implementation. Other
	// implementations may just be slower, so for them the run is inconclusive.
	isReference := !r.suite.Foreign
	checkerTimedOut := violation.Failure.Undecided
	timedOut := res.isFrozen() || checkerTimedOut
	if timedOut && !isReference {
		res.markInconclusive(violation.Failure.What.String())
		if res.isFrozen() {
			// The goroutines of a frozen run may still be using the CPU. When the lab command,
			// which starts test processes, reads a result of the class Freeze, it kills this
			// process.
			res.Class = contract.Freeze
		}
		return res
	}

	// A time of zero is omitted from the failure report. The time would be useless without a
	// record of the events.
	violation.At = 0
	res.fail(r, violation, evidence{})
	return res
}

// skipRaceScenario skips t because the binary was built without -race. It is called in place of
// each scenario that looks for data races.
func skipRaceScenario(t *testing.T) {
	// The lab command discovers scenarios by running the tests with -lab.list. Don't skip in that
	// mode, or the command would always show this scenario as untested.
	if !*flags.list {
		t.Skip("it needs -race")
	}
}
