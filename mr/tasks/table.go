package tasks

import (
	"maps"
	"slices"
	"time"
)

// Table tracks a job's tasks and the workers that run them. It is not safe for concurrent use.
type Table struct {
	cfg     Config
	phases  [2]phase
	workers map[string]*worker // live workers, by name
	count   uint32             // of attempts
	stats   Stats
	records []Record // not yet taken by TakeRecords
	failure error    // why the job has failed

	stuck time.Duration        // since when no worker could write; negative if the last one could
	held  map[ID]time.Duration // done tasks whose output is not in place yet, and since when
}

// phase is the tasks of one phase.
type phase struct {
	tasks  []task
	idle   queue
	near   map[string]*queue // idle tasks, by the hosts of their input
	done   int               // number of tasks
	pace   pace
	active map[int]struct{} // tasks with running attempts
}

// task is a row of the table.
type task struct {
	queued   bool
	runs     []run   // running attempts; none once the task is done
	done     Attempt // the accepted attempt; 0 until there is one
	counters map[string]int64

	failures int           // blamed on the job's functions
	lost     int           // times the output was lost
	died     bool          // a worker died while running the task
	avoid    []string      // workers that have failed the task
	suspects map[int64]int // panics and deaths, by record
	skip     []int64       // records to leave out, sorted
}

// run is a running attempt.
type run struct {
	attempt Attempt
	worker  string
	since   time.Duration
	backup  bool
	record  int64 // last announced by the worker, from 1; 0 if none was
}

// worker is the state of a live worker. It runs at most one attempt.
type worker struct {
	seen  time.Duration // last heard from
	asked uint64        // number of its last request for work
	order Order         // the answer to that
	busy  bool          // running the attempt of order

	progress  time.Duration // last known to get on; see stalled
	cantWrite bool          // it has failed to write, and has finished no task since
}

// New returns the table of a job that has not begun.
func New(cfg Config) *Table {
	cfg.setDefaults()
	t := &Table{cfg: cfg, workers: map[string]*worker{}, stuck: -1, held: map[ID]time.Duration{}}
	for p, n := range [2]int{cfg.Maps, cfg.Reduces} {
		ph := &t.phases[p]
		ph.tasks = make([]task, n)
		ph.active = map[int]struct{}{}
		ph.near = map[string]*queue{}
		for i := range n {
			t.requeue(ID{Phase(p), i})
		}
	}
	return t
}

// at returns a task, or nil if the job has no such task.
func (t *Table) at(id ID) *task {
	if id.Phase != Map && id.Phase != Reduce || id.N < 0 || id.N >= len(t.phases[id.Phase].tasks) {
		return nil
	}
	return &t.phases[id.Phase].tasks[id.N]
}

// running returns a running attempt, or nil if it is not running.
func (t *Table) running(id ID, a Attempt) *run {
	k := t.at(id)
	if k == nil {
		return nil
	}
	i := slices.IndexFunc(k.runs, func(r run) bool { return r.attempt == a })
	if i < 0 {
		return nil
	}
	return &k.runs[i]
}

// Over reports whether the job has succeeded or failed.
func (t *Table) Over() bool {
	reduced := t.phases[Reduce].done == len(t.phases[Reduce].tasks)
	return t.failure != nil || t.mapped() && reduced && len(t.held) == 0
}

// Err returns why the job has failed, or nil if it has not.
func (t *Table) Err() error { return t.failure }

// mapped reports whether every map task is done and, as far as is known, its output still exists.
// Nobody needs that once all reduce tasks are done.
func (t *Table) mapped() bool { return t.phases[Map].done == len(t.phases[Map].tasks) }

// Ask answers a worker's n-th request for work, from 1. A repeated request gets the same answer,
// since the first may have been lost. A new one means that the worker has abandoned whatever it
// was running.
func (t *Table) Ask(now time.Duration, name, host string, n uint64) Order {
	w := t.workers[name]
	if w == nil {
		w = &worker{}
		t.workers[name] = w
	}
	w.seen = max(w.seen, now)
	if n < w.asked {
		return Order{} // a late duplicate: nobody waits for the answer
	}
	if n > w.asked {
		w.progress = now
	}
	if n == w.asked && w.busy {
		return w.order
	}
	t.abandon(w)
	w.asked, w.order = n, t.pick(now, name, host)
	w.busy = w.order.Action == Run
	if w.order.Action == Exit {
		delete(t.workers, name)
	}
	return w.order
}

// pick chooses what a worker does next.
func (t *Table) pick(now time.Duration, name, host string) Order {
	if t.Over() {
		return Order{Action: Exit}
	}
	p := Map
	if t.mapped() {
		p = Reduce
	}
	n, ok := t.takeIdle(p, name, host)
	backup := false
	if !ok {
		n, ok = t.straggler(now, p, name)
		backup = ok
	}
	if !ok {
		n, ok = t.stranded(p, name)
		backup = ok
	}
	if !ok {
		return Order{}
	}
	return t.begin(now, ID{p, n}, name, backup)
}

// begin starts an attempt.
func (t *Table) begin(now time.Duration, id ID, name string, backup bool) Order {
	ph, k := &t.phases[id.Phase], t.at(id)
	t.count++
	t.stats.Attempts++
	if backup {
		t.stats.Backups++
	}
	a := newAttempt(t.cfg.Incarnation, t.cfg.CountFrom+t.count)
	k.runs = append(k.runs, run{attempt: a, worker: name, since: now, backup: backup})
	ph.active[id.N] = struct{}{}
	o := Order{Action: Run, ID: id, Attempt: a, Skip: slices.Clone(k.skip), Backup: backup,
		Careful: t.cfg.Skip && k.died}
	if id.Phase == Reduce {
		o.Inputs = make([]Attempt, len(t.phases[Map].tasks))
		for m := range o.Inputs {
			o.Inputs[m] = t.phases[Map].tasks[m].done
		}
	}
	return o
}

// abandon ends the attempt that a worker is running, if any. The task is idle again if that was
// its only attempt.
func (t *Table) abandon(w *worker) {
	if !w.busy {
		return
	}
	w.busy = false
	id := w.order.ID
	k := t.at(id)
	k.runs = slices.DeleteFunc(k.runs, func(r run) bool { return r.attempt == w.order.Attempt })
	if len(k.runs) == 0 {
		delete(t.phases[id.Phase].active, id.N)
		t.requeue(id)
	}
}

// Heartbeat records that a worker is alive and running an attempt, and which record it will use
// next: from 1, or 0 if it does not say. It reports whether the attempt can still be accepted.
func (t *Table) Heartbeat(now time.Duration, name string, id ID, a Attempt, record int64) bool {
	if w := t.workers[name]; w != nil {
		w.seen = max(w.seen, now)
	}
	r := t.running(id, a)
	if r == nil || r.worker != name {
		return false
	}
	r.record = max(r.record, record) // heartbeats may be reordered
	t.workers[name].progress = now
	return true
}

// Holder returns the worker that runs an attempt, or "" if it is not running.
func (t *Table) Holder(id ID, a Attempt) string {
	if r := t.running(id, a); r != nil {
		return r.worker
	}
	return ""
}

// Finish records that an attempt has written its output, and reports whether that is accepted as
// the output of the task. It is if the attempt is still running, that is, no other was faster.
// Finish is idempotent.
func (t *Table) Finish(now time.Duration, id ID, a Attempt,
	counters map[string]int64) (accepted bool) {
	k := t.at(id)
	if k != nil && a != 0 && k.done == a {
		return true
	}
	r := t.running(id, a)
	if r == nil {
		t.stats.Stale++
		return false
	}
	if r.backup {
		t.stats.BackupsWon++
	}
	t.stuck, t.workers[r.worker].cantWrite = -1, false
	t.phases[id.Phase].pace.add(now - r.since)
	t.workers[r.worker].seen = max(t.workers[r.worker].seen, now)
	for _, r := range k.runs { // the others run a task that is done
		t.workers[r.worker].busy = false
	}
	k.runs = nil
	delete(t.phases[id.Phase].active, id.N)
	t.setDone(id, a, maps.Clone(counters))
	t.records = append(t.records,
		Record{Op: OpDone, Phase: id.Phase, N: id.N, Attempt: a, Counters: k.counters})
	return true
}

func (t *Table) setDone(id ID, a Attempt, counters map[string]int64) {
	k := t.at(id)
	if k.done == 0 {
		t.phases[id.Phase].done++
	}
	k.done, k.counters = a, counters
}

// Tick advances time: workers that have been silent for the lease are presumed dead.
func (t *Table) Tick(now time.Duration) {
	for _, name := range slices.Sorted(maps.Keys(t.workers)) {
		if now-t.workers[name].seen >= t.cfg.Lease {
			t.WorkerDied(name)
		}
	}
}

// WorkerDied forgets a worker and ends its attempt. If it is alive after all, it starts over.
func (t *Table) WorkerDied(name string) {
	w := t.workers[name]
	if w == nil {
		return
	}
	if w.busy {
		t.stats.Expired++
		t.blameDeath(w.order.ID, w.order.Attempt)
	}
	t.abandon(w)
	delete(t.workers, name)
}
