package runner

import (
	"context"
	"slices"
	"sync/atomic"
	"time"
)

// defaultBatchTime is the wall time that one process should run. It is long enough to make the
// cost of starting negligible, and short enough that no core idles for long at the end of a run.
const defaultBatchTime = 1500 * time.Millisecond

// maxUnsplitSeeds is the size up to which a job runs as a single batch. Splitting such a job would
// not save time: each process takes time to start, and runs its first seed twice to check
// determinism.
const maxUnsplitSeeds = 3

// A jobState is the scheduler's bookkeeping for one job. Its mutable fields, except killsItself,
// are guarded by scheduler.mu.
type jobState struct {
	index        int // position among the jobs passed to [Run]
	tally        *Tally
	queue        []seedRange                  // seeds that no batch has taken yet
	startedSeeds int                          // number of seeds that have left the queue
	batchSize    int                          // preferred number of seeds for the next batch
	cancels      map[int64]context.CancelFunc // cancels each running batch, by its first seed

	// awaitsRaceProbe is true until the job's first seed, the race probe, has run with the race
	// detector. No other seed may start before then.
	awaitsRaceProbe bool
	// killsItself is set once a signal has killed the process in every attempt to run some seed.
	// The code then probably kills its own process, so later retries do not wait for the machine
	// to recover.
	killsItself atomic.Bool
}

func newJobState(index int, job Job, options Options) *jobState {
	tally := NewTally(job)
	state := &jobState{
		index:        index,
		tally:        tally,
		queue:        job.remainingRanges(),
		startedSeeds: tally.Done,
		batchSize:    1, // The first batch measures how long a seed takes.
		cancels:      map[int64]context.CancelFunc{},
	}
	isSmall := job.Seeds <= maxUnsplitSeeds
	if options.OneProcess || (isSmall && !options.FailFast) {
		state.batchSize = job.Seeds
	}
	return state
}

// isRunnable reports whether a batch of the job can start now.
func (j *jobState) isRunnable() bool {
	isProbeRunning := j.awaitsRaceProbe && j.startedSeeds > 0
	return len(j.queue) > 0 && !j.tally.Stopped && !isProbeRunning
}

// progress returns the fraction of the job's seeds that have been started.
func (j *jobState) progress() float64 {
	return float64(j.startedSeeds) / float64(j.tally.Job.Seeds)
}

// takeSeeds removes up to limit consecutive seeds from the queue, which must not be empty.
func (j *jobState) takeSeeds(limit int) seedRange {
	taken := j.queue[0]
	if taken.count <= limit {
		j.queue = j.queue[1:]
	} else {
		j.queue[0] = taken.skip(limit)
		taken.count = limit
	}
	j.startedSeeds += taken.count
	return taken
}

// returnSeeds puts seeds that were taken, but did not run, back at the front of the queue.
func (j *jobState) returnSeeds(seeds seedRange) {
	if seeds.count > 0 {
		j.queue = slices.Insert(j.queue, 0, seeds)
		j.startedSeeds -= seeds.count
	}
}

// stop discards the queued seeds and cancels the running batches.
func (j *jobState) stop() {
	j.tally.Stopped = true
	j.queue = nil
	for _, cancel := range j.cancels {
		cancel()
	}
}

// adaptBatchSize moves the batch size toward a target time, given the size and the duration of
// a finished batch. It grows the size by the largest of a few factors that keeps a batch below the
// target, and halves the size if the batch took more than twice the target.
func (j *jobState) adaptBatchSize(seeds int, elapsed, target time.Duration) {
	if seeds < j.batchSize {
		return // A smaller batch does not show how long the current size takes.
	}
	switch {
	case elapsed < target/12:
		j.batchSize = 12 * seeds
	case elapsed < target/4:
		j.batchSize = 4 * seeds
	case elapsed < target/2:
		j.batchSize = 2 * seeds
	case elapsed > 2*target:
		j.batchSize = max(1, seeds/2)
	}
}
