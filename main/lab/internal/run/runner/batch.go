package runner

import (
	"cmp"
	"context"
	"errors"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/main/lab/internal/run/testbin"
)

// maxSlowdown is the factor by which a job's wall time may exceed its CPU limit on a busy machine.
const maxSlowdown = 20

// errAbandoned is the cause with which a process is canceled after a seed froze or failed slowly.
var errAbandoned = errors.New("a run of the process is frozen, or has failed slowly")

// A batch is a range of one job's seeds that runs in a single process.
type batch struct {
	state       *jobState
	job         Job
	seeds       seedRange
	isRaceProbe bool          // whether this seed decides if the job keeps the race detector
	cpuLimit    time.Duration // CPU time that the process may use, or 0 for no limit

	// Canceling processCtx kills the process. That happens when the job is stopped or the
	// wall-time limit expires.
	processCtx context.Context
	cancel     context.CancelFunc

	// These fields are set while the batch runs.
	result       BatchResult
	outcome      testbin.Outcome
	froze        bool // Virtual time stopped advancing in some seed.
	failedSlowly bool // Some seed failed after more wall time than [Options.SlowThreshold].
	abandoned    bool // The process was killed after such a frozen or slow seed.
}

// newBatch returns a batch that may use whatever is left of the job's CPU limit, if that limit is
// positive. The caller holds scheduler.mu.
func newBatch(ctx context.Context, state *jobState, seeds seedRange, limit time.Duration) *batch {
	b := &batch{
		state:       state,
		job:         state.tally.Job,
		seeds:       seeds,
		isRaceProbe: state.awaitsRaceProbe,
		result:      BatchResult{FirstSeed: seeds.first, Sums: newSums()},
	}
	if limit <= 0 {
		b.processCtx, b.cancel = context.WithCancel(ctx)
		return b
	}

	const startupTime = time.Second
	b.cpuLimit = max(limit-state.tally.CPU, time.Millisecond)
	wallLimit := b.cpuLimit
	if testbin.MeasuresCPU {
		wallLimit = max(wallLimit, maxSlowdown*wallLimit) // The product may overflow.
	}
	b.processCtx, b.cancel = context.WithTimeout(ctx, wallLimit+startupTime)
	return b
}

// runBatch runs b and records its results. If the process ends early, the seeds that it did not
// reach go back to the job's queue. The context ctx is that of the whole run.
func (s *scheduler) runBatch(ctx context.Context, b *batch) error {
	err := s.runProcess(b)
	jobStopped := s.accountForTime(b)

	interrupted := ctx.Err() != nil
	if jobStopped && !interrupted {
		return s.record(b)
	}
	outOfWallTime := errors.Is(err, context.DeadlineExceeded) && !interrupted
	unfinished := b.seeds.skip(b.outcome.Reported)
	switch {
	case b.abandoned && !interrupted:
		s.requeue(b.state, unfinished)
	case outOfWallTime || errors.Is(err, testbin.ErrCPULimit):
		s.addTimeout(b, unfinished.first)
	case err != nil:
		return err
	case unfinished.count > 0: // The process died in the first unfinished seed.
		s.recordUnmodelled(b.job, explainUnmodelledCrash(b.outcome.Output))
		if s.isInvalidated(b.state) {
			return nil
		}
		s.addCrash(b, unfinished.first)
		s.requeue(b.state, unfinished.skip(1))
	case b.outcome.ExitErr != nil && b.result.Failed == 0:
		s.addBadExit(b)
	}
	return s.record(b)
}

// runProcess runs the process of b, and adds the result of each seed as it arrives.
func (s *scheduler) runProcess(b *batch) error {
	s.options.Clock.startBatch(b)
	defer s.options.Clock.endBatch(b)
	ctx, abandon := context.WithCancelCause(b.processCtx)
	defer abandon(nil)

	request := testbin.Batch{
		Tests:          []string{b.job.Scenario.Test},
		FirstSeed:      b.seeds.first,
		Seeds:          b.seeds.count,
		CPULimit:       b.cpuLimit,
		PageDir:        s.options.PageDir,
		NoRestartDelay: b.state.killsItself.Load(),
	}
	outcome, err := b.job.Binary.Run(ctx, request, func(result testbin.Result) {
		s.options.Clock.nextSeed(b)
		s.addResult(b, result)
		// The goroutines of a frozen seed cannot be stopped, and would slow down later seeds.
		// After a slow failure we need the CPU time, which some systems report only at exit.
		if b.froze || b.failedSlowly {
			abandon(errAbandoned)
		}
	})

	b.outcome = outcome
	b.abandoned = context.Cause(ctx) == errAbandoned
	if outcome.KilledEachTime {
		b.state.killsItself.Store(true)
	}
	return err
}

// addResult adds the result of one seed to the batch and to its job's tally.
func (s *scheduler) addResult(b *batch, result testbin.Result) {
	s.recordUnmodelled(b.job, result.Unmodelled)
	if s.isInvalidated(b.state) {
		return
	}
	if s.options.UntriedFails && result.OK && result.Untried != "" {
		failure :=
			newProcessFailure(b.job, result.Seed, contract.Untried, string(contract.Untried),
				contract.Verbatim(result.Untried))
		s.updateSums(b, func(sums *Sums) { sums.addAbortedSeed(b.job, failure) })
		return
	}
	s.keepPage(b.job, &result)
	s.limitTraces(b.job, &result)
	s.updateSums(b, func(sums *Sums) { sums.addResult(b.job, result) })

	if result.Class == contract.Freeze {
		b.froze = true
	}
	threshold := s.options.SlowThreshold
	if !result.OK && threshold > 0 && time.Duration(result.WallNS) > threshold {
		b.failedSlowly = true
	}
}

// accountForTime charges the time of the exited process to its job, and enforces the time budgets.
// It reports whether the job was stopped, in which case an early exit of the process is not a
// crash.
func (s *scheduler) accountForTime(b *batch) (jobStopped bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	cpu, wall := b.outcome.CPU, b.outcome.Wall
	b.result.CPU = cpu
	b.result.Wall = wall
	b.state.tally.CPU += cpu
	b.state.tally.Wall += wall
	b.state.adaptBatchSize(b.seeds.count, wall, cmp.Or(s.options.BatchTime, defaultBatchTime))

	// A long wall time may be due to a busy machine, so the CPU time per seed must confirm it.
	isSlow := b.failedSlowly && cpu > time.Duration(b.outcome.Reported)*s.options.SlowThreshold
	if isSlow {
		b.state.stop()
	}
	if b.froze {
		s.chargeHangTime(b.job, 2*cpu) // Frozen seeds count double.
	} else if isSlow {
		s.chargeHangTime(b.job, cpu)
	}

	// Read Stopped before enforcing the failure budget, so that a crash of this process is still
	// recorded if that budget stops the job.
	jobStopped = b.state.tally.Stopped
	s.stopIfOverFailureBudget(b.job)
	return jobStopped
}

// addTimeout records that the job's time ran out during seed.
func (s *scheduler) addTimeout(b *batch, seed int64) {
	failure := newProcessFailure(b.job, seed, Timeout, sim.TimeLimit,
		contract.Say("its seeds have run for longer than %v", s.options.CPULimit))
	s.updateSums(b, func(sums *Sums) {
		sums.addAbortedSeed(b.job, failure)
		sums.TimedOut = true
	})
}

// addCrash records that the process died during seed.
func (s *scheduler) addCrash(b *batch, seed int64) {
	failure := crashFailure(b.job, seed, b.outcome)
	s.updateSums(b, func(sums *Sums) { sums.addAbortedSeed(b.job, failure) })
}

// addBadExit records that the process exited with an error although all its seeds passed. The
// failure is attributed to the last seed.
func (s *scheduler) addBadExit(b *batch) {
	failure := newProcessFailure(b.job, b.seeds.end()-1, Exit, testbin.CheckExitStatus.Name,
		contract.Say("every run passed, but the test failed (%v)\n%s",
			b.outcome.ExitErr, crashExcerpt(b.outcome.Output)))
	s.updateSums(b, func(sums *Sums) { sums.addFailure(b.job, failure) })
}

// updateSums applies change both to the result of the batch and to the tally of its job.
func (s *scheduler) updateSums(b *batch, change func(*Sums)) {
	change(&b.result.Sums)
	s.updateTally(b.state, func(tally *Tally) { change(&tally.Sums) })
}

// requeue returns seeds that have not run to the job's queue.
func (s *scheduler) requeue(state *jobState, seeds seedRange) {
	s.mu.Lock()
	defer s.mu.Unlock()
	state.returnSeeds(seeds)
}

// record passes the result of b to [Options.Record], unless no seed has finished.
func (s *scheduler) record(b *batch) error {
	if s.options.Record == nil || b.result.Done == 0 {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.options.Record(b.state.index, b.result)
}
