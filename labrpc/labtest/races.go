package labtest

import (
	"testing"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
)

// runFree runs a seed of a scenario with sim.FreeRun. Such a run has no trace and no digest, and
// takes no faults from the user. The race detector prints its own reports, and fails the test.
func (r *runner) runFree() *result {
	r.added = fault.Added{}
	r.faults = nil
	r.checkTime = 0
	began := time.Now()
	res := r.once("", nil)
	res.WallNS = time.Since(began).Nanoseconds()
	res.Digest = ""
	res.Overall = nil
	v := res.violation
	if res.run.Frozen != "" {
		v = frozen(res)
	}
	switch {
	case v == nil:
	case r.suite.Foreign && (res.run.Frozen != "" || v.Failure.Undecided):
		res.Untried, res.Class, res.violation = v.Text, contract.Untried, nil
		if res.run.Frozen != "" {
			res.Class = contract.Freeze // so that lab ends this process, in which it may still spin
		}
	default:
		v.At = 0 // there is no trace in which to look that time up
		res.fail(r, v, evidence{})
	}
	return res
}

// skipWithoutRace stands in for such a scenario in a binary without the race detector.
func skipWithoutRace(t *testing.T) {
	if !*flags.list { // lab would name it as untested in every run
		t.Skip("it needs -race")
	}
}
