package labtest

import (
	"fmt"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/race"
	"6.824/labrpc/labtest/sim"
)

// timing has the real times that keep a failing go test short. A program that asks for results
// counts the seeds and prints the failures itself, so none of them applies to it.
var timing = struct {
	// firstCheck is the time for the check of a history at first. A seed that needs more waits
	// until all others have run, since one of those may fail at once.
	firstCheck time.Duration
	// lowerSeeds is how long a report waits for lower seeds, which may fail, too.
	lowerSeeds time.Duration
	// afterFailure is how long further default seeds start after one has failed.
	afterFailure time.Duration
}{2 * time.Second, 300 * time.Millisecond, 3 * time.Second}

// A batch runs seeds of one scenario on all cores.
type batch struct {
	t      *testing.T
	suite  *Suite
	sc     Scenario
	faults fault.Schedule
	trials []trial

	shrinking atomic.Bool // only the first failure is shrunk
	hung      atomic.Bool
	enough    atomic.Bool // no further seed starts
	advise    sync.Once

	mu      sync.Mutex
	results []*result // by trial; nil for a seed that has not run
	putOff  []*result // by trial: the first run, if its check needs more time
	failed  bool
	printed bool
}

// runTrials runs seeds and returns their results, in order. Some may be left out, but only after a
// failure, or after the violation that a scenario must have:
//
//   - When a run hangs, no other seed starts: that would usually hang, too.
//   - Soon after a failure, no other default seed starts. Nor does any seed get more time for its
//     check.
//   - A scenario that must break needs no more default seeds once it has.
func (s *Suite) runTrials(t *testing.T, sc Scenario, faults fault.Schedule,
	trials []trial) []*result {
	b := &batch{t: t, suite: s, sc: sc, faults: faults, trials: trials,
		results: make([]*result, len(trials)), putOff: make([]*result, len(trials))}
	b.forAll(b.runFirst)
	b.forAll(b.runPutOff)
	b.printFailure()
	results := slices.DeleteFunc(slices.Clone(b.results), func(r *result) bool { return r == nil })
	if left := len(trials) - len(results); b.hung.Load() {
		t.Log("a run hung: the remaining seeds were left out")
	} else if left > 0 && b.failed && testing.Verbose() {
		t.Logf("after the failure, %d of %d seeds were left out", left, len(trials))
	}
	return results
}

// forAll calls run with the index of each trial, some at a time.
func (b *batch) forAll(run func(trial int)) {
	var workers errgroup.Group
	workers.SetLimit(runtime.GOMAXPROCS(0))
	for i := range b.trials {
		workers.Go(func() error {
			run(i)
			return nil
		})
	}
	_ = workers.Wait()
}

// runFirst runs a trial, and puts it off if its history is hard to check.
func (b *batch) runFirst(i int) {
	r := b.runner(i)
	// A second run must repeat the history, and must not stop at a breakpoint again.
	if isPlain() && *flags.breakAt == 0 && !b.suite.MayDiffer && !b.sc.Breaks {
		r.checkTime = timing.firstCheck
	}
	res := b.run(r, i)
	if res == nil {
		return
	}
	if !r.putsOff(res) {
		b.finish(i, res)
		return
	}
	res.run = nil // which is large
	b.putOff[i] = res
	b.advise.Do(func() {
		printNow(b.t, fmt.Sprintf(
			"%s gets more time later, unless another seed fails. So far it is %s",
			r.label(), res.violation.Text))
	})
}

// runPutOff gives a trial that was put off the whole time for its check.
func (b *batch) runPutOff(i int) {
	first := b.putOff[i]
	if first == nil || b.hasFailed() {
		return
	}
	res := b.run(b.runner(i), i)
	if res == nil {
		return
	}
	if res.OK && res.Digest != first.Digest { // another history says nothing about the first
		first.run, res = res.run, first
	}
	b.finish(i, res)
}

func (b *batch) runner(i int) *runner {
	return &runner{t: b.t, suite: b.suite, sc: b.sc, seed: b.trials[i].seed, faults: b.faults,
		added: added}
}

// run runs a trial when a core is free. It returns nil if no further seed is wanted by then.
func (b *batch) run(r *runner, i int) (res *result) {
	b.suite.onACore(func() {
		hasError := watchErrors(b.t)
		switch {
		case b.hung.Load() || b.enough.Load() || thisRun.failsFast():
		case b.sc.Stalls == sim.FreeRun:
			res = r.runFree()
		default:
			res = r.run(b.trials[i].twice)
		}
		alone := len(b.trials) == 1 || runtime.GOMAXPROCS(0) == 1
		if res != nil && res.OK && alone && !race.Enabled && hasError() {
			res.fail(r, newViolation(sim.CheckUsesWorld, adviceOnErrors), evidence{})
		}
		if res != nil && !res.OK && !r.putsOff(res) { // before the core is free
			thisRun.fail(res)
		}
	})
	return res
}

// finish shrinks a trial's failure if that is wanted, and keeps the result.
func (b *batch) finish(i int, res *result) {
	if (res.run.Frozen != "" || res.Check == sim.TimeLimit) && isPlain() {
		b.hung.Store(true)
	}
	broken := res.Counters[broken] > 0
	if broken && !chosenSeeds() {
		b.enough.Store(true)
	}
	if *flags.shrink && (broken || !res.OK) && b.sc.Stalls != sim.FreeRun &&
		b.shrinking.CompareAndSwap(false, true) {
		r := b.runner(i)
		r.added = res.added
		r.shrinkReport(res)
	}
	if broken && res.Failure != "" {
		b.t.Log("as it must be: " + res.Failure)
		res.OK, res.Failure = true, ""
	}
	res.run = nil // which is large
	writeResult(b.t, &res.Result)

	b.mu.Lock()
	defer b.mu.Unlock()
	b.results[i] = res
	if !res.OK && !b.failed && isPlain() {
		b.failed = true
		time.AfterFunc(timing.lowerSeeds, b.printFailure)
		if !chosenSeeds() {
			time.AfterFunc(timing.afterFailure, func() { b.enough.Store(true) })
		}
	}
}

func (b *batch) hasFailed() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.failed
}

// printFailure prints the report of the lowest seed that has failed so far, once.
func (b *batch) printFailure() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.failed || b.printed {
		return
	}
	lowest := slices.IndexFunc(b.results, func(r *result) bool { return r != nil && !r.OK })
	b.printed = true
	b.results[lowest].printOnce(b.t)
}
