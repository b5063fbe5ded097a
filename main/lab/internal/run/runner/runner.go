// Package runner spreads the seeds of scenarios over processes and adds up their results.
package runner

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/main/internal/killed"
	"6.824/main/lab/internal/run/testbin"
)

// Options configure [Run].
type Options struct {
	Workers     int // concurrent processes; less than 1 means 1
	MaxFailures int // stop a job after this many failures; 0 means never
	// FailFast stops all jobs at the first failure, which may be one in [Job.Before].
	FailFast bool
	// OneProcess runs all seeds of a job in one process, if it doesn't crash.
	OneProcess bool
	// Limit, if positive, bounds the processor time of a job. A job that exceeds it, or takes 20
	// times as long in real time, ends with a failure of class [Late].
	Limit time.Duration
	// MaxHung, if positive, limits the processor time that a binary spends on seeds that hang.
	// When it is used up, all jobs of the binary stop, since most of them would hang, too.
	// A seed in which virtual time stands still counts double.
	MaxHung time.Duration
	// Slow, if positive, is the processor time after which a failing seed counts as hanging: its
	// job stops, and the time counts toward MaxHung. Clients that retry in vain can be that slow.
	Slow time.Duration
	// Enough, if positive, is the processor time after which a binary that has a failure runs only
	// the scenarios that have had no seed yet. Code without a failure gets all its seeds.
	Enough time.Duration
	// SpareDetector runs most seeds without the race detector: see detector.go.
	SpareDetector bool
	// Clock, if not nil, follows the seeds that are running.
	Clock *Clock

	// Notify, if not nil, is called after every seed, one call at a time.
	Notify func(job int, before, after Snapshot)
	// Record, if not nil, is called for every finished part of a job, one call at a time. An error
	// ends the run.
	Record func(job int, p Part) error
}

// Snapshot is the state of a job's tally at one moment.
type Snapshot struct {
	Done, Failed int
	Virtual      time.Duration
	Lost, Faults int64
	First        *Failure
	Left         int // seeds still to run
}

func (t *Tally) snapshot() Snapshot {
	left := max(0, t.Job.Seeds-t.Done)
	if t.Stopped {
		left = 0
	}
	return Snapshot{t.Done, t.Failed, t.Virtual, t.Lost, t.Faults, t.First, left}
}

// Run runs the jobs and returns their tallies in the same order, even if there is an error. The
// error is an [UnmodelledError] if a seed had one, or says that a process could not be started, or
// else is that of ctx.
func Run(ctx context.Context, jobs []Job, opt Options) ([]*Tally, error) {
	r := &run{opt: opt, changed: make(chan struct{}, 1), hung: map[string]time.Duration{}}
	tallies := make([]*Tally, len(jobs))
	for i, job := range jobs {
		tallies[i] = NewTally(job)
		w := &work{index: i, size: 1, tally: tallies[i], cancels: map[int64]context.CancelFunc{},
			todo: job.left(), handed: tallies[i].Done}
		if opt.OneProcess || (job.Seeds <= fewSeeds && !opt.FailFast) {
			w.size = job.Seeds
		}
		w.tally.Stopped = r.enough(w.tally)
		r.all = append(r.all, w)
	}
	if opt.FailFast && AnyFailed(tallies) {
		r.stopAll()
	}
	if opt.SpareDetector {
		r.planSparing()
	}
	workers, working := errgroup.WithContext(ctx)
	for range max(opt.Workers, 1) {
		workers.Go(func() error { return r.worker(working) })
	}
	err := workers.Wait()
	if r.unmodelled != nil && (err == nil || ctx.Err() != nil) {
		err = r.unmodelled
	}
	failedFast := opt.FailFast && AnyFailed(tallies)
	for _, t := range tallies {
		t.Overtime = t.Overtime && !r.hangs(t.Job)
		if failedFast || r.hangs(t.Job) || t.Overtime {
			t.Cut = t.Failed == 0 && t.Done < t.Job.Seeds
		}
	}
	return tallies, err
}

// run is the state shared by the workers.
type run struct {
	opt     Options
	mu      sync.Mutex
	all     []*work
	running int
	changed chan struct{}
	hung    map[string]time.Duration // by the path of a binary: see Options.MaxHung
	traces  traces

	unmodelled *UnmodelledError // nil unless a seed has had one
}

// hangs reports whether the binary of a job has used up [Options.MaxHung].
func (r *run) hangs(job Job) bool {
	return r.opt.MaxHung > 0 && r.hung[job.Binary.Path] >= r.opt.MaxHung
}

// addHung charges a job's binary for a process whose last run has hung. r.mu is held.
func (r *run) addHung(job Job, cpu time.Duration) {
	r.hung[job.Binary.Path] += cpu
	for _, w := range r.all {
		if r.hangs(w.tally.Job) {
			w.stop()
		}
	}
}

// stopOvertime applies [Options.Enough] to the binary of a job. r.mu is held.
func (r *run) stopOvertime(job Job) {
	others := func(w *work) bool { return w.tally.Job.Binary.Path != job.Binary.Path }
	own := slices.DeleteFunc(slices.Clone(r.all), others)
	var cpu time.Duration
	failed := false
	for _, w := range own {
		cpu = cpu + w.tally.CPU
		failed = failed || w.tally.Failed > 0
	}
	if r.opt.Enough <= 0 || cpu < r.opt.Enough || !failed {
		return
	}
	for _, w := range own {
		if t := w.tally; t.Done > 0 && t.Done < t.Job.Seeds && !t.Stopped {
			t.Overtime = true
			w.stop()
		}
	}
}

// worker runs batches until no seeds are left.
func (r *run) worker(ctx context.Context) error {
	for {
		if err := ctx.Err(); err != nil {
			return err
		}
		r.mu.Lock()
		w := pick(r.all)
		if w == nil && r.running == 0 {
			r.mu.Unlock()
			r.wake()
			return nil
		}
		if w == nil { // a running batch may still put seeds back
			r.mu.Unlock()
			select {
			case <-r.changed:
			case <-ctx.Done():
			}
			continue
		}
		s := w.next(w.batchSize(r.all, max(r.opt.Workers, 1)))
		batchCtx, cancel, cpu := r.limited(ctx, w.tally)
		w.cancels[s.first] = cancel
		r.running++
		isFirst := w.firstAlone
		r.mu.Unlock()

		err := r.batch(ctx, batchCtx, w, s, cpu)

		cancel()
		if isFirst && err == nil {
			r.afterFirstSeed(w)
		}
		r.mu.Lock()
		delete(w.cancels, s.first)
		r.running--
		r.mu.Unlock()
		r.wake()
		if err != nil {
			return err
		}
	}
}

// slowest is the factor by which a job's real time may exceed [Options.Limit] on a busy machine.
const slowest = 20

// limited returns the context of a process that runs a batch of a job, and the processor time that
// it may use.
func (r *run) limited(ctx context.Context, t *Tally) (context.Context, context.CancelFunc,
	time.Duration) {
	if r.opt.Limit <= 0 {
		ctx, cancel := context.WithCancel(ctx)
		return ctx, cancel, 0
	}
	left := max(r.opt.Limit-t.CPU, time.Millisecond)
	wall := left
	if testbin.MeasuresCPU {
		wall = max(left, slowest*left)
	}
	ctx, cancel := context.WithTimeout(ctx, wall+time.Second)
	return ctx, cancel, left
}

// wake wakes one waiting worker, which wakes the next.
func (r *run) wake() {
	select {
	case r.changed <- struct{}{}:
	default:
	}
}

var errFrozen = errors.New("a run of the process is frozen, or has failed slowly")

// batch runs one batch and puts back what its process did not finish.
func (r *run) batch(ctx, batchCtx context.Context, w *work, s span, cpu time.Duration) error {
	job := w.tally.Job
	part := Part{From: s.first, Sums: newSums()}
	lane := r.opt.Clock.start(job, s.first)
	defer lane.stop()
	// The kit can't stop a frozen run, which would slow down the later seeds. So end the process.
	batchCtx, abandon := context.WithCancelCause(batchCtx)
	defer abandon(nil)
	froze, slow := false, false
	out, err := job.Binary.Run(batchCtx,
		testbin.Batch{Tests: []string{job.Scenario.Test}, First: s.first, Seeds: s.n, CPU: cpu,
			NoPauses: w.killsItself.Load()},
		func(res testbin.Result) {
			lane.next()
			if r.voided(w, res.Unmodelled) {
				return
			}
			r.boundTraces(job, &res)
			part.add(job, res)
			r.update(w, func(t *Tally) { t.add(job, res) })
			// Only at the end of a process is its processor time known on every system.
			froze = froze || res.Class == contract.Freeze
			slow = slow || (!res.OK && r.opt.Slow > 0 && time.Duration(res.WallNS) > r.opt.Slow)
			if froze || slow {
				abandon(errFrozen)
			}
		})
	if out.KilledEachTime {
		w.killsItself.Store(true)
	}
	r.mu.Lock()
	w.tally.Wall += out.Wall
	w.tally.CPU += out.CPU
	part.Wall, part.CPU = out.Wall, out.CPU
	w.took(s.n, out.Wall)
	slow = slow && out.CPU > time.Duration(out.Reported)*r.opt.Slow
	if slow {
		w.stop()
	}
	if froze {
		r.addHung(job, 2*out.CPU)
	} else if slow {
		r.addHung(job, out.CPU)
	}
	stopped := w.tally.Stopped
	r.stopOvertime(job)
	r.mu.Unlock()
	switch {
	case stopped && ctx.Err() == nil:
		return r.record(w, part) // we stopped it
	case context.Cause(batchCtx) == errFrozen && ctx.Err() == nil:
		r.mu.Lock()
		w.putBack(span{s.first + int64(out.Reported), s.n - out.Reported})
		r.mu.Unlock()
		return r.record(w, part)
	case errors.Is(err, testbin.ErrCPULimit),
		errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil:
		f := processFailure(job, s.first+int64(out.Reported), Late, sim.TimeLimit,
			contract.Say("its seeds have run for longer than %v", r.opt.Limit))
		part.crash(job, f)
		part.Late = true
		r.update(w, func(t *Tally) { t.crash(job, f); t.Late = true })
		return r.record(w, part)
	case err != nil:
		return err
	case out.Reported >= s.n && (out.Exit == nil || part.Failed > 0):
		return r.record(w, part)
	case out.Reported >= s.n:
		f := processFailure(job, s.first+int64(s.n)-1, Exit, "the process ends with status 0",
			contract.Say("every run passed, but the test failed (%v)\n%s", out.Exit,
				lastWords(out.Output)))
		part.fail(job, f)
		r.update(w, func(t *Tally) { t.fail(job, f) })
		return r.record(w, part)
	}
	if r.voided(w, limitBehind(out.Output)) {
		return nil
	}
	// The process exited early: blame the seed that it was running.
	seed := s.first + int64(out.Reported)
	how := contract.Say("the process exited without a result for this seed")
	if classOfDeath(out.Output) == Race {
		how = contract.Message{} // the detector has ended it, and says why
	} else if out.KilledEachTime {
		how = contract.Say("the process died (%v), in each of %d attempts at this seed", out.Exit,
			killed.Attempts)
	} else if out.Exit != nil {
		how = contract.Say("the process died (%v)", out.Exit)
	}
	f := processFailure(job, seed, classOfDeath(out.Output), "",
		contract.Join("\n", how, lastWords(out.Output)))
	f.KilledEachTime = out.KilledEachTime
	f.Starved = killed.Starved(out.Output)
	part.crash(job, f)
	r.update(w, func(t *Tally) { t.crash(job, f) })
	r.mu.Lock()
	w.putBack(span{seed + 1, s.n - out.Reported - 1})
	r.mu.Unlock()
	return r.record(w, part)
}

// record reports a finished part.
func (r *run) record(w *work, p Part) error {
	if r.opt.Record == nil || p.Done == 0 {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.opt.Record(w.index, p)
}

// enough reports whether a job has failed often enough to stop it. One hanging seed is enough,
// since the other seeds would probably hang, too.
func (r *run) enough(t *Tally) bool {
	return (r.opt.MaxFailures > 0 &&
		(t.Counted() >= r.opt.MaxFailures || (t.First != nil && t.First.Hangs()))) ||
		t.Late
}

// update changes a tally, notifies the caller, and stops the job if it has failed enough.
func (r *run) update(w *work, change func(*Tally)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	before := w.tally.snapshot()
	change(w.tally)
	if r.opt.FailFast && w.tally.Failed > 0 {
		r.stopAll()
	} else if r.enough(w.tally) {
		w.stop()
	}
	if r.opt.Notify != nil {
		r.opt.Notify(w.index, before, w.tally.snapshot())
	}
}

func (r *run) stopAll() {
	for _, w := range r.all {
		w.stop()
	}
}
