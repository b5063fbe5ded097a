package labtest

import (
	"sync"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// The MIT course's tests set bounds on time and on the number of RPCs. Even correct code misses
// one occasionally, for example after several split votes. Such a miss is forgiven if it is rare.
// To measure how rare it is, the runner runs a sample of other seeds, called the control seeds.
// The control seeds are fixed, so that the verdict on a seed does not depend on which other seeds
// the user has chosen.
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
// returns the result of running the seed with the bounds waived. Otherwise it returns nil. If
// verifyDeterminism is true, the run with waived bounds is repeated to check that it is
// deterministic.
func (r *runner) rerunIfRareMiss(failed *result, verifyDeterminism bool) *result {
	missedBound := failed.Counters[countBoundsMissed] > 0 &&
		failed.Counters[countBoundsWaived] == 0
	if failed.violation == nil || !missedBound || !r.isCourseTest() {
		return nil
	}
	if len(failed.outcome.Stalls) > 0 {
		unstalled := r.runWithoutStalls(r.scenario.Run)
		if unstalled.passesCourse() {
			// The miss was caused by stalls, the delays that the simulator injects into
			// goroutines. markIfBeyondCourse handles that case.
			return nil
		}
	}

	lenient := *r
	lenient.scenario.Run = func(w *sim.World) {
		w.Count(countBoundsWaived)
		r.scenario.Run(w)
	}
	// Before paying for the control seeds, check that the bound was the only reason for the
	// failure.
	probe := lenient.runOnce("", nil)
	if !probe.passesCourse() {
		return nil
	}
	sample := lenient.cachedControlSample()
	if sample.failed {
		return nil
	}

	res := lenient.run(verifyDeterminism)
	if res.passesCourse() { // Nondeterministic code may fail although the probe passed.
		// Record that the miss was forgiven, and the sample that justified forgiving it.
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
	control.linearizabilityTimeout = 0 // Use the simulator's default.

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
