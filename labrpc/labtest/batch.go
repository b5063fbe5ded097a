package labtest

import (
	"fmt"
	"maps"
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

// timing holds the wall-clock limits that keep a failing go test short. The limits don't apply
// with -lab.results. With that flag, another program reads the results of all seeds and prints the
// failures.
var timing = struct {
	// firstCheckTimeout limits the first attempt to check a run for linearizability. A seed that
	// needs longer is postponed until all others have run, since another seed may fail quickly.
	firstCheckTimeout time.Duration
	// reportDelay is how long a failure's report is delayed, in case a lower seed fails too.
	reportDelay time.Duration
	// stopDelay is the time from the first failure until the batch stops starting seeds. It does
	// not apply if the user chose the seeds with flags.
	stopDelay time.Duration
}{
	firstCheckTimeout: 2 * time.Second,
	reportDelay:       300 * time.Millisecond,
	stopDelay:         3 * time.Second,
}

// A batch runs seeds of one scenario in parallel. Each seed to be run is called a trial.
type batch struct {
	t        *testing.T
	suite    *Suite
	scenario Scenario
	faults   fault.Schedule // the schedule of -lab.faults, or nil
	trials   trials         // the seeds to run

	shrinkStarted  atomic.Bool // ensures that only the first failure is shrunk
	hung           atomic.Bool // set when a run has frozen or exceeded its time limit
	stopped        atomic.Bool // set when no more seeds are needed
	postponeNotice sync.Once

	mu      sync.Mutex      // guards the fields below
	results map[int]*result // by the index of the trial, once it has finished
	// postponed holds the first result of each trial whose linearizability check timed out.
	postponed map[int]*result
	failed    bool // whether there is a failure to print
	printed   bool // whether a failure has been printed
}

// runTrials runs the given seeds and returns their results in order. It omits seeds in three
// cases:
//
//   - After a run hangs, no other seed starts, since other seeds would usually hang too.
//   - Soon after a failure, no other seed starts, unless the user chose the seeds with flags.
//     In either case, the postponed seeds are not run again.
//   - A scenario with [Scenario.Breaks] is expected to violate a check. Once it has done so, no
//     other seed starts, unless the user chose the seeds with flags.
func (s *Suite) runTrials(
	t *testing.T, sc Scenario, faults fault.Schedule, trials trials,
) []*result {
	b := &batch{
		t:         t,
		suite:     s,
		scenario:  sc,
		faults:    faults,
		trials:    trials,
		results:   map[int]*result{},
		postponed: map[int]*result{},
	}
	b.inParallel(trials.count, b.runOrPostpone)
	postponed := slices.Sorted(maps.Keys(b.postponed))
	b.inParallel(len(postponed), func(i int) { b.runPostponed(postponed[i]) })
	b.printFailure()

	results := b.resultsInOrder()
	omitted := trials.count - len(results)
	if b.hung.Load() {
		t.Log("a run hung: the remaining seeds were left out")
	} else if omitted > 0 && b.failed && testing.Verbose() {
		t.Logf("after the failure, %d of %d seeds were left out", omitted, trials.count)
	}
	return results
}

// resultsInOrder returns the results so far. The caller holds b.mu, unless all trials have ended.
func (b *batch) resultsInOrder() (results []*result) {
	for _, index := range slices.Sorted(maps.Keys(b.results)) {
		results = append(results, b.results[index])
	}
	return results
}

// isOver reports whether no further seed may start.
func (b *batch) isOver() bool {
	return b.hung.Load() || b.stopped.Load() || thisInvocation.shouldFailFast()
}

// inParallel calls run with the numbers below n, on up to GOMAXPROCS goroutines, and waits. It
// leaves out the rest once the batch is over.
func (b *batch) inParallel(n int, run func(int)) {
	var workers errgroup.Group
	workers.SetLimit(runtime.GOMAXPROCS(0))
	for i := range n {
		if b.isOver() {
			break
		}
		workers.Go(func() error {
			run(i)
			return nil
		})
	}
	_ = workers.Wait()
}

// runOrPostpone runs a trial, and postpones it if its linearizability check takes too long.
func (b *batch) runOrPostpone(index int) {
	r := b.newRunner(index)
	// A postponed seed runs twice, so it must be deterministic and have no debugger breakpoint.
	canRerun := !b.suite.MayDiffer && *flags.breakAt == 0
	if canRerun && printsReports() && !b.scenario.Breaks {
		r.linearizabilityTimeout = timing.firstCheckTimeout
	}

	res := b.run(r, index)
	if res == nil {
		return
	}
	if !r.hitShortenedTimeout(res) {
		b.finish(index, res)
		return
	}

	res.outcome = nil // Free its memory.
	b.mu.Lock()
	b.postponed[index] = res
	b.mu.Unlock()
	b.postponeNotice.Do(func() {
		printNow(b.t, fmt.Sprintf(
			"%s gets more time later, unless another seed fails. So far it is %s",
			r.label(), res.violation.Failure.What.String()))
	})
}

// runPostponed runs a postponed trial again, now with the full time for its check.
func (b *batch) runPostponed(index int) {
	first := b.postponed[index]
	if b.hasFailed() {
		return
	}
	res := b.run(b.newRunner(index), index)
	if res == nil {
		return
	}
	isOfOneValue := addedFaults.Swept != "" // first.Digest, while res has the digest of all
	if res.OK && res.Digest != first.Digest && !isOfOneValue {
		// The second run had different events, so its success says nothing about the first run.
		// Report the first run's timeout. finish needs an outcome, and the first one was freed.
		first.outcome = res.outcome
		res = first
	}
	b.finish(index, res)
}

func (b *batch) newRunner(index int) *runner {
	return &runner{
		t:           b.t,
		suite:       b.suite,
		scenario:    b.scenario,
		seed:        b.trials.at(index).seed,
		faults:      b.faults,
		addedFaults: addedFaults,
	}
}

// run waits for a free core and runs a trial. It returns nil if the batch has stopped meanwhile.
func (b *batch) run(r *runner, index int) *result {
	var res *result
	b.suite.withWorldSlot(func() {
		if b.isOver() {
			return
		}
		testHasFailed := watchForFailure(b.t)
		if b.scenario.Stalls == sim.FreeRun {
			res = r.runRaceScenario()
		} else {
			res = r.runPoints(b.trials.at(index).runsTwice)
		}

		// A run that passed its checks but failed b.t must have used b.t directly. That is a
		// mistake, because all seeds share b.t.
		if res.OK && b.canAttributeTestFailure() && testHasFailed() {
			res.fail(r, newViolation(sim.CheckUsesWorld, sharedTAdvice), evidence{})
		}
		// Record a failure before releasing the core, so that -failfast stops the next seed.
		if !res.OK && !r.hitShortenedTimeout(res) {
			thisInvocation.recordFailure(res)
		}
	})
	return res
}

// canAttributeTestFailure reports whether a failure of b.t during a run must come from that run,
// rather than from a concurrent seed or from the race detector.
func (b *batch) canAttributeTestFailure() bool {
	runsAlone := b.trials.count == 1 || runtime.GOMAXPROCS(0) == 1
	return runsAlone && !race.Enabled
}

// finish handles the final result of a trial: it stops the batch if necessary, shrinks a
// violation, and stores the result.
func (b *batch) finish(index int, res *result) {
	hung := res.isFrozen() || res.Check == sim.TimeLimit
	if hung && printsReports() {
		b.hung.Store(true)
	}
	violatedAsExpected := res.Counters[countExpectedViolations] > 0
	if violatedAsExpected && !userChoseSeeds() {
		b.stopped.Store(true)
	}

	if violatedAsExpected || !res.OK {
		b.shrinkIfFirst(index, res)
	}
	if violatedAsExpected && res.Failure != "" {
		// Shrinking produced a failure report, but the violation is expected, so only log it.
		b.t.Log("as it must be: " + res.Failure)
		res.OK = true
		res.Failure = ""
	}

	res.outcome = nil // Free its memory.
	writeResult(b.t, &res.Result)
	b.store(index, res)
}

// shrinkIfFirst searches for a smaller run with the same violation as res. It does so only with
// -lab.shrink, and only for the batch's first violation. Scenarios that look for data races
// ([sim.FreeRun]) are not reproducible, so they are never shrunk.
func (b *batch) shrinkIfFirst(index int, res *result) {
	if !*flags.shrink || b.scenario.Stalls == sim.FreeRun {
		return
	}
	alreadyStarted := b.shrinkStarted.Swap(true)
	if alreadyStarted {
		return
	}
	r := b.newRunner(index)
	r.addedFaults = res.addedFaults
	r.shrinkAndReport(res)
}

// store keeps a result. The first failure starts the timers that print a report and stop the
// batch.
func (b *batch) store(index int, res *result) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.results[index] = res
	if res.OK || b.failed || !printsReports() {
		return
	}

	b.failed = true
	time.AfterFunc(timing.reportDelay, b.printFailure)
	if !userChoseSeeds() {
		time.AfterFunc(timing.stopDelay, func() { b.stopped.Store(true) })
	}
}

func (b *batch) hasFailed() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.failed
}

// printFailure prints the report of the lowest seed that has failed so far. It prints at most one
// report per batch.
func (b *batch) printFailure() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.failed || b.printed {
		return
	}
	results := b.resultsInOrder()
	lowest := slices.IndexFunc(results, func(r *result) bool { return !r.OK })
	b.printed = true
	results[lowest].printOnce(b.t)
}
