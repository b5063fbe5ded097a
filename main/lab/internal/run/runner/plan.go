package runner

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"
	"time"

	"6.824/main/lab/internal/run/testbin"
)

// targetBatch is the wall time that a process should take: long enough to make its start-up cost
// negligible, short enough that no core idles for long at the end.
const targetBatch = 1500 * time.Millisecond

// A job with at most fewSeeds seeds runs as one batch. Splitting it would not pay: each process
// takes time to start, and one with only some of a scenario's seeds runs its first seed twice, to
// check determinism.
const fewSeeds = 3

// span is a range of seeds.
type span struct {
	first int64
	n     int
}

// work is a job and the seeds that no process has taken yet.
type work struct {
	index   int // of the job
	tally   *Tally
	todo    []span
	size    int                          // seeds per batch
	handed  int                          // seeds taken so far
	cancels map[int64]context.CancelFunc // of running batches, by first seed

	firstAlone  bool        // the first seed must end before another starts: see detector.go
	killsItself atomic.Bool // some seed has ended each of its processes
}

// next takes up to n seeds.
func (w *work) next(n int) span {
	s := w.todo[0]
	s.n = min(s.n, n)
	if s.n == w.todo[0].n {
		w.todo = w.todo[1:]
	} else {
		w.todo[0] = span{w.todo[0].first + int64(s.n), w.todo[0].n - s.n}
	}
	w.handed += s.n
	return s
}

// putBack returns seeds that were taken but did not run.
func (w *work) putBack(s span) {
	if s.n > 0 {
		w.todo = append([]span{s}, w.todo...)
		w.handed -= s.n
	}
}

// stop drops the seeds that are left and ends the running batches.
func (w *work) stop() {
	w.tally.Stopped, w.todo = true, nil
	for _, cancel := range w.cancels {
		cancel()
	}
}

// batchSize returns how many seeds the next process should run: enough for targetBatch, but at
// most a worker's fair share of what is left of all jobs. The first batch of a large job is a
// single seed, to measure.
func (w *work) batchSize(all []*work, workers int) int {
	if w.firstAlone {
		return 1
	}
	left := 0
	for _, other := range all {
		for _, s := range other.todo {
			if !other.tally.Stopped {
				left += s.n
			}
		}
	}
	return max(1, min(w.size, (left+workers-1)/workers))
}

// took adapts the batch size after a batch of n seeds.
func (w *work) took(n int, wall time.Duration) {
	switch {
	case n < w.size: // limited by the fair share, or already adapted
	case wall < targetBatch/12:
		w.size = 12 * n
	case wall < targetBatch/4:
		w.size = 4 * n
	case wall < targetBatch/2:
		w.size = 2 * n
	case wall > 2*targetBatch:
		w.size = max(1, n/2)
	}
}

// pick returns the job that has started the smallest share of its seeds. A run that is stopped
// early has then tried some seeds of every job.
func pick(all []*work) *work {
	var best *work
	for _, w := range all {
		if len(w.todo) == 0 || w.tally.Stopped || (w.firstAlone && w.handed > 0) {
			continue
		}
		if best == nil || w.share() < best.share() {
			best = w
		}
	}
	return best
}

func (w *work) share() float64 { return float64(w.handed) / float64(w.tally.Job.Seeds) }

// Job is a range of seeds of one scenario.
type Job struct {
	Binary   testbin.Binary
	Scenario testbin.Scenario
	First    int64
	Seeds    int
	Before   []Part // finished by an earlier run that was interrupted
}

// Left returns the number of unfinished seeds.
func (j Job) Left() int {
	n := 0
	for _, s := range j.left() {
		n += s.n
	}
	return n
}

// left returns the unfinished seeds.
func (j Job) left() []span {
	todo := []span{{j.First, j.Seeds}}
	done := slices.Clone(j.Before)
	slices.SortFunc(done, func(a, b Part) int { return cmp.Compare(a.From, b.From) })
	for _, p := range done {
		last := &todo[len(todo)-1]
		end := last.first + int64(last.n)
		after := p.From + int64(p.Done)
		last.n = int(p.From - last.first)
		todo = append(todo, span{after, int(end - after)})
	}
	return slices.DeleteFunc(todo, func(s span) bool { return s.n <= 0 })
}
