package labtest

import (
	"testing"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
)

// runForRaces runs one seed of a scenario that looks for data races (see sim.FreeRun). The order
// of its goroutines is not controlled, so the run has no trace and no digest, and ignores faults
// from the command line. The race detector itself reports a race and fails the test.
func (r *runner) runForRaces() *result {
	r.addedFaults = fault.Added{}
	r.faults = nil
	r.checkTime = 0

	began := time.Now()
	res := r.runOnce("", nil)
	res.WallNS = time.Since(began).Nanoseconds()
	res.Digest = ""
	res.Overall = nil // Quotas on counters do not apply.

	violation := res.violation
	if res.isFrozen() {
		violation = freezeViolation(res)
	}
	if violation == nil {
		return res
	}

	// Only the reference implementation must finish such a run in time.
	timedOut := res.isFrozen() || violation.Failure.Undecided
	if timedOut && r.suite.Foreign {
		res.markInconclusive(violation.Text)
		if res.isFrozen() {
			// This class makes the lab command end the process, in which the run may still spin.
			res.Class = contract.Freeze
		}
		return res
	}

	violation.At = 0 // Omit the time from the report, since there is no trace to look it up in.
	res.fail(r, violation, evidence{})
	return res
}

// skipWithoutRace is run in place of a scenario that looks for data races, if the binary was built
// without -race.
func skipWithoutRace(t *testing.T) {
	// A skip under -lab.list would make the lab command list the scenario as untested every time.
	if !*flags.list {
		t.Skip("it needs -race")
	}
}
