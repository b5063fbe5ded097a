package labtest

import (
	"sync"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// The MIT course's tests set bounds on time and on the number of RPCs. Even correct code misses
// one occasionally, for example after several split votes. Such a miss is forgiven if it is rare,
// which the runner measures on a sample of other seeds, the control seeds. They are fixed, so that
// the verdict on a seed does not depend on which other seeds the user has chosen.
const (
	firstControlSeed = 1001
	minControlSeeds  = 10 // the sample size if no control seed misses a bound
	maxControlSeeds  = 30 // the sample size otherwise
	maxControlMisses = 6  // the largest number of misses in the sample that counts as rare
)

// A scenario and its runner communicate through these counters.
const (
	countBoundsMissed = "bounds of the course missed" // incremented by the scenario
	countBoundsWaived = "bounds of the course waived" // incremented by the runner
)

// BadLuck records that the run has just missed one of the course's bounds on time or RPCs, and
// reports whether the bound is waived. If it returns false, the caller must report the violation.
// If it returns true, the caller continues, but must still fail the run if the awaited condition
// never holds.
func BadLuck(w *sim.World) bool {
	w.Count(countBoundsMissed)
	return w.Counter(countBoundsWaived) > 0
}

// rerunIfRareMiss decides whether a run failed only through a rare miss of a bound. If so, it
// returns the result of running the seed with the bounds waived. Otherwise it returns nil. twice
// requests a check of determinism, as in [runner.run].
func (r *runner) rerunIfRareMiss(failed *result, twice bool) *result {
	missedBound := failed.Counters[countBoundsMissed] > 0 &&
		failed.Counters[countBoundsWaived] == 0
	if failed.violation == nil || !missedBound || !r.isCourseTest() {
		return nil
	}
	if len(failed.outcome.Stalls) > 0 {
		unstalled := r.runWithoutStalls(r.scenario.Run)
		if unstalled.passesCourse() {
			return nil // Injected stalls caused the miss, which markIfBeyondCourse handles.
		}
	}

	lenient := *r
	lenient.scenario.Run = func(w *sim.World) {
		w.Count(countBoundsWaived)
		r.scenario.Run(w)
	}
	probe := lenient.runOnce("", nil)
	if !probe.passesCourse() {
		return nil
	}
	sample := lenient.cachedControlSample()
	if sample.failed {
		return nil
	}

	res := lenient.run(twice)
	if res.passesCourse() { // Nondeterministic code may fail although the probe passed.
		res.Counters[contract.Unlucky] = 1
		res.Counters[contract.ControlSeeds] = sample.runs
		res.Counters[contract.FailedControls] = sample.misses
	}
	return res
}

// A controlSample is the outcome of running the control seeds.
type controlSample struct {
	runs   int64
	misses int64 // number of runs that missed a bound
	failed bool  // true if there are too many misses, or a run failed even without the bounds
}

// A scenarioKey identifies a scenario within the process.
type scenarioKey struct {
	suite *Suite
	name  string
}

// controlSamples maps a scenarioKey to a func() controlSample that computes its result once.
var controlSamples sync.Map

// cachedControlSample is like runControlSeeds, but runs the seeds only once per scenario.
func (r *runner) cachedControlSample() controlSample {
	key := scenarioKey{suite: r.suite, name: r.scenario.Name}
	entry, _ := controlSamples.LoadOrStore(key, sync.OnceValue(r.runControlSeeds))
	getSample := entry.(func() controlSample)
	return getSample()
}

// runControlSeeds runs the control seeds. The runner's scenario must waive the bounds.
func (r *runner) runControlSeeds() controlSample {
	control := *r
	control.scenario.Stalls = sim.NoStalls
	control.checkTime = 0

	var sample controlSample
	size := int64(minControlSeeds)
	for sample.runs < size && !sample.failed {
		control.seed = firstControlSeed + sample.runs
		res := control.runOnce("", nil)
		sample.runs++
		if res.Counters[countBoundsMissed] > 0 {
			sample.misses++
			size = maxControlSeeds
		}
		sample.failed = sample.misses > maxControlMisses || !res.passesCourse()
	}
	return sample
}
