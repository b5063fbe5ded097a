package labtest

import (
	"sync"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// Even correct code now and then misses a bound of the course, for example after several split
// votes. Such a miss is bad luck, and no failure, if the run passes without the bound and at most
// mostUnlucky of the control seeds fail. These are the same for every run, so that the verdict on a
// seed does not depend on which other seeds the user has chosen.
const (
	firstControlSeed = 1001
	mostUnlucky      = 2
)

// The counters by which a scenario and its runner decide about bad luck.
const (
	boundsMissed = "bounds of the course missed"
	boundsWaived = "bounds of the course waived"
)

// BadLuck reports whether a run that has just missed a bound of the course, on time or on calls,
// may go on as if it had not. If not, the caller must report the violation. If so, the caller must
// still fail the run if what it waits for never happens.
func BadLuck(w *sim.World) bool {
	w.Count(boundsMissed)
	return w.Counter(boundsWaived) > 0
}

// withoutBadLuck returns the result of the seed without the course's bounds, if it has missed one
// by bad luck. Otherwise it returns nil.
func (r *runner) withoutBadLuck(failed *result) *result {
	if failed.violation == nil || failed.Counters[boundsMissed] == 0 ||
		failed.Counters[boundsWaived] > 0 || !r.decidesCourse() {
		return nil
	}
	lenient := *r
	lenient.sc.Run = func(w *sim.World) {
		w.Count(boundsWaived)
		r.sc.Run(w)
	}
	if !lenient.once("", nil).passesCourse() {
		return nil
	}
	controls, _ := failedControls.LoadOrStore([2]any{r.suite, r.sc.Name},
		sync.OnceValue(r.runControls))
	others := controls.(func() int64)()
	if others > mostUnlucky {
		return nil
	}
	res := lenient.run(false)
	if res.passesCourse() { // code that may differ need not pass twice
		res.Counters[contract.Unlucky], res.Counters[contract.FailedControls] = 1, others
	}
	return res
}

// failedControls caches runControls for each suite and scenario.
var failedControls sync.Map

// runControls counts the control seeds that fail the course's test, until they are too many.
func (r *runner) runControls() (failed int64) {
	control := *r
	control.sc.Stalls, control.checkTime = sim.NoStalls, 0
	for i := int64(0); i < contract.ControlSeeds && failed <= mostUnlucky; i++ {
		if control.seed = firstControlSeed + i; !control.once("", nil).passesCourse() {
			failed++
		}
	}
	return failed
}
