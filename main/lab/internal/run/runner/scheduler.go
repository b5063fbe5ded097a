package runner

import (
	"context"
	"sync"
	"time"
)

// A scheduler hands out batches of seeds to the worker goroutines of one call of [Run].
type scheduler struct {
	options Options
	wakeup  chan struct{} // signals an idle worker that a batch has ended

	mu             sync.Mutex // guards the following fields, and the state of all jobs
	jobs           []*jobState
	runningBatches int
	hangTime       map[string]time.Duration // CPU time spent on hanging seeds, by binary path
	traces         traceUsage
	unmodelled     *UnmodelledError // first behavior that could not be simulated, or nil
}

func newScheduler(jobs []Job, options Options) *scheduler {
	s := &scheduler{
		options:  options,
		wakeup:   make(chan struct{}, 1),
		hangTime: map[string]time.Duration{},
	}
	for i, job := range jobs {
		state := newJobState(i, job, options)
		state.tally.Stopped = s.reachedFailureLimit(state.tally) // Resumed jobs can have failures.
		s.jobs = append(s.jobs, state)
	}
	return s
}

// runWorker runs one batch after another, until all jobs are done or ctx ends.
func (s *scheduler) runWorker(ctx context.Context) error {
	for ctx.Err() == nil {
		next, allDone := s.takeBatch(ctx)
		if allDone {
			s.wakeWorker() // Each worker wakes the next one, so that all of them exit.
			return nil
		}
		if next == nil {
			select {
			case <-s.wakeup:
			case <-ctx.Done():
			}
			continue
		}

		err := s.runBatch(ctx, next)
		if err == nil && next.isRaceProbe {
			s.finishRaceProbe(next.state)
		}
		s.releaseBatch(next)
		if err != nil {
			return err
		}
	}
	return ctx.Err()
}

// takeBatch reserves the next seeds to run. It returns nil if none are available. Unless allDone
// is true, the caller must then wait, because a running batch may return seeds to its queue.
func (s *scheduler) takeBatch(ctx context.Context) (next *batch, allDone bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	state := s.leastAdvancedJob()
	if state == nil {
		return nil, s.runningBatches == 0
	}

	seeds := state.takeSeeds(s.nextBatchSize(state))
	next = newBatch(ctx, state, seeds, s.options.CPULimit)
	state.cancels[seeds.first] = next.cancel
	s.runningBatches++
	return next, false
}

// releaseBatch unregisters a batch that has ended.
func (s *scheduler) releaseBatch(b *batch) {
	b.cancel()
	s.mu.Lock()
	delete(b.state.cancels, b.seeds.first)
	s.runningBatches--
	s.mu.Unlock()
	s.wakeWorker()
}

// wakeWorker wakes one idle worker. It never blocks.
func (s *scheduler) wakeWorker() {
	select {
	case s.wakeup <- struct{}{}:
	default:
	}
}

// leastAdvancedJob returns the runnable job that has started the smallest fraction of its seeds,
// or nil. That way, an interrupted run has tried some seeds of every job. The caller holds s.mu.
func (s *scheduler) leastAdvancedJob() *jobState {
	var least *jobState
	for _, state := range s.jobs {
		if !state.isRunnable() || (s.options.IsEnough != nil && s.options.IsEnough(state.tally)) {
			continue
		}
		if least == nil || state.progress() < least.progress() {
			least = state
		}
	}
	return least
}

// nextBatchSize returns the job's preferred batch size, but at most one worker's fair share of all
// queued seeds. The caller holds s.mu.
func (s *scheduler) nextBatchSize(state *jobState) int {
	if state.awaitsRaceProbe {
		return 1
	}
	queued := 0
	for _, other := range s.jobs {
		if !other.tally.Stopped {
			queued += countSeeds(other.queue)
		}
	}
	fairShare := (queued + s.options.Workers - 1) / s.options.Workers // rounded up
	return max(1, min(state.batchSize, fairShare))
}

// updateTally applies change to the job's tally, enforces the options FailFast and MaxFailures,
// and reports the progress to [Options.Notify].
func (s *scheduler) updateTally(state *jobState, change func(*Tally)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	before := state.tally.snapshot()
	change(state.tally)

	if s.options.FailFast && state.tally.Failed > 0 {
		s.stopAll()
	} else if s.reachedFailureLimit(state.tally) {
		state.stop()
	}
	if s.options.Notify != nil {
		s.options.Notify(state.index, before, state.tally.snapshot())
	}
}
