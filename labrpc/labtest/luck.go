package labtest

import (
	"sync"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// Even correct code now and then misses a bound of the course, for example after several split
// votes. Such a miss is bad luck, and no failure, if the seed and the control seeds pass without
// the bound, and few of the controls miss it. These are the same for every run, so that the
// verdict on a seed does not depend on which other seeds the user has chosen.
const (
	firstControlSeed = 1001
	fewControls      = 10 // are enough if none of them misses a bound
	allControls      = 30
	mostUnlucky      = 6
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
func (r *runner) withoutBadLuck(failed *result, selfCheck bool) *result {
	if failed.violation == nil || failed.Counters[boundsMissed] == 0 ||
		failed.Counters[boundsWaived] > 0 || !r.decidesCourse() {
		return nil
	}
	calm := *r
	calm.sc.Stalls = sim.NoStalls
	if len(failed.run.Stalls) > 0 && calm.once("", nil).passesCourse() { // see excuse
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
	cached, _ := controlsOf.LoadOrStore([2]any{r.suite, r.sc.Name},
		sync.OnceValue(lenient.runControls))
	c := cached.(func() controls)()
	if c.failed {
		return nil
	}
	res := lenient.run(selfCheck)
	if res.passesCourse() { // code that may differ need not pass twice
		res.Counters[contract.Unlucky] = 1
		res.Counters[contract.ControlSeeds] = c.ran
		res.Counters[contract.FailedControls] = c.missed
	}
	return res
}

// controls is the outcome of the control seeds.
type controls struct {
	ran, missed int64
	failed      bool // too many have missed a bound, or one fails even without the bounds
}

// controlsOf caches runControls for each suite and scenario.
var controlsOf sync.Map

// runControls runs the control seeds. The runner's scenario must waive the bounds.
func (r *runner) runControls() (c controls) {
	control := *r
	control.sc.Stalls, control.checkTime = sim.NoStalls, 0
	for ; !c.failed && (c.ran < fewControls || (c.missed > 0 && c.ran < allControls)); c.ran++ {
		control.seed = firstControlSeed + c.ran
		res := control.once("", nil)
		c.missed += min(res.Counters[boundsMissed], 1)
		c.failed = c.missed > mostUnlucky || !res.passesCourse()
	}
	return c
}
