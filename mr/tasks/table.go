package tasks

import (
	"maps"
	"slices"
	"time"
)

// Table tracks a job's tasks and the workers that run them. It is not safe for concurrent use.
type Table struct {
	cfg      Config
	phases   [2]phase           // indexed by Map and Reduce
	workers  map[string]*worker // the workers that are presumed alive, by name
	attempts uint32             // how many attempts this table has started
	failure  error              // why the job has failed

	// uncommitted holds the completed reduce tasks whose output could not be renamed yet, each
	// with the time of the first failed rename. See [Table.Hold].
	uncommitted map[ID]time.Duration

	// Beyond the lab:
	stats   Stats
	changes []Record // for the journal: the changes that TakeRecords has not returned yet
	writes  failingWrites
}

// phase is all map tasks, or all reduce tasks.
type phase struct {
	tasks      []taskState
	idle       queue
	idleAt     map[string]*queue // the idle map tasks again, by the hosts that have their input
	inProgress map[int]struct{}  // the numbers of the tasks that have a running attempt
	completed  int               // how many tasks are completed
	durations  durations
}

// taskState is a row of the table. A task is completed if it has an accepted attempt, in progress
// if it has running attempts, and otherwise idle.
type taskState struct {
	accepted  Attempt          // the attempt whose output counts; 0 if there is none
	running   []execution      // more than one if the task has a backup
	queued    bool             // the task waits in its phase's queue of idle tasks
	counters  map[string]int64 // reported by the accepted attempt
	timesLost int              // how often the task's output was lost

	// Beyond the lab:
	faults  functionFaults
	records badRecords
}

// execution is a running attempt.
type execution struct {
	attempt  Attempt
	worker   string
	started  time.Duration
	backup   bool
	progress Progress // as the worker's heartbeats report it
}

// worker is the state of a live worker. A worker runs at most one attempt.
type worker struct {
	lastHeard   time.Duration // when the latest message of any kind came from the worker
	lastRequest uint64        // the number of the worker's latest request for work
	order       Order         // the answer to that request
	busy        bool          // the worker is running the attempt in order

	// Beyond the lab:
	health health
}

// New returns the table of a job that has not begun: all tasks are idle.
func New(cfg Config) *Table {
	cfg.setDefaults()
	t := &Table{cfg: cfg, workers: map[string]*worker{}, uncommitted: map[ID]time.Duration{}}
	for p, n := range [2]int{cfg.Maps, cfg.Reduces} {
		ph := &t.phases[p]
		ph.tasks = make([]taskState, n)
		ph.inProgress = map[int]struct{}{}
		ph.idleAt = map[string]*queue{}
		for i := range n {
			t.makeIdle(ID{Phase(p), i})
		}
	}
	return t
}

// Ask answers a worker's n-th request for work, from 1 (§3.1, step 2). A repeated request gets the
// same task, since the first answer may have been lost. A request with a higher number means that
// the worker has abandoned whatever it was running.
func (t *Table) Ask(now time.Duration, name, host string, n uint64) Order {
	w := t.workers[name]
	if w == nil {
		w = &worker{}
		t.workers[name] = w
	}
	w.lastHeard = max(w.lastHeard, now)
	if n < w.lastRequest {
		return Order{Action: Wait} // a late duplicate: nobody waits for the answer
	}
	if n > w.lastRequest {
		w.health.progressed = now // the previous answer has reached the worker
	}
	if n == w.lastRequest && w.busy {
		return w.order // a retransmission
	}
	t.abandonAttempt(w)
	w.lastRequest, w.order = n, t.assign(now, name, host)
	w.busy = w.order.Action == Run
	if w.order.Action == Exit {
		delete(t.workers, name)
	}
	return w.order
}

// assign chooses what a worker does next. Reduce tasks are handed out only while all map tasks are
// completed, because each of them reads the output of every map task.
func (t *Table) assign(now time.Duration, name, host string) Order {
	if t.Over() {
		return Order{Action: Exit}
	}
	p := Map
	if t.allCompleted(Map) {
		p = Reduce
	}
	n, ok := t.takeIdle(p, name, host)
	if !ok {
		n, ok = t.straggler(now, p, name)
	}
	if !ok {
		n, ok = t.stalledTask(p, name)
	}
	if !ok {
		return Order{Action: Wait} // the worker must stay: a task may become idle again
	}
	o := t.startAttempt(now, ID{p, n}, name)
	o.Skip, o.Careful = t.badRecordsOf(o.ID) // §4.6
	t.countAttempt(o, host)
	return o
}

// startAttempt starts an attempt at a task, on the named worker. The attempt is a backup if the
// task is in progress already.
func (t *Table) startAttempt(now time.Duration, id ID, name string) Order {
	task := t.task(id)
	backup := len(task.running) > 0
	t.attempts++
	a := newAttempt(t.cfg.Incarnation, t.cfg.CountFrom+t.attempts)
	task.running = append(task.running,
		execution{attempt: a, worker: name, started: now, backup: backup})
	t.phases[id.Phase].inProgress[id.N] = struct{}{}
	o := Order{Action: Run, ID: id, Attempt: a, Backup: backup}
	if id.Phase == Reduce {
		// These are the paper's locations of the intermediate files (§3.2): a file's name follows
		// from its map task and attempt.
		o.Inputs = make([]Attempt, len(t.phases[Map].tasks))
		for m := range o.Inputs {
			o.Inputs[m] = t.phases[Map].tasks[m].accepted
		}
	}
	return o
}

// Finish records that an attempt has written its output (§3.1, steps 4 and 6), and reports whether
// the attempt is accepted, which completes the task. The attempt is refused if another one was
// faster, or if its worker was presumed dead (§3.3). Finish is idempotent.
func (t *Table) Finish(now time.Duration, id ID, a Attempt,
	counters map[string]int64) (accepted bool) {
	task := t.task(id)
	if task != nil && a != 0 && task.accepted == a {
		return true // a duplicate of the accepted report
	}
	e := t.execution(id, a)
	if e == nil {
		// The report is late: Finish or abandonAttempt has ended the attempt.
		t.stats.Stale++
		return false
	}
	w := t.workers[e.worker]
	w.lastHeard = max(w.lastHeard, now)
	t.noteSuccess(e)
	t.phases[id.Phase].durations.add(now - e.started)
	for _, e := range task.running { // all attempts end, not only the accepted one
		t.workers[e.worker].busy = false
	}
	task.running = nil
	delete(t.phases[id.Phase].inProgress, id.N)
	t.complete(id, a, maps.Clone(counters))
	t.journal(OpDone, id, a)
	return true
}

// complete marks a task as completed by an attempt.
func (t *Table) complete(id ID, a Attempt, counters map[string]int64) {
	task := t.task(id)
	if task.accepted == 0 {
		t.phases[id.Phase].completed++
	}
	task.accepted, task.counters = a, counters
}

// Heartbeat records that a worker is alive and running an attempt, and reports whether the attempt
// can still be accepted.
func (t *Table) Heartbeat(now time.Duration, name string, id ID, a Attempt, p Progress) bool {
	if w := t.workers[name]; w != nil {
		w.lastHeard = max(w.lastHeard, now)
	}
	e := t.execution(id, a)
	if e == nil || e.worker != name {
		return false
	}
	t.noteProgress(now, id, e, p)
	return true
}

// Tick advances time: workers that have been silent for the lease are presumed dead (§3.3).
func (t *Table) Tick(now time.Duration) {
	for _, name := range slices.Sorted(maps.Keys(t.workers)) {
		if now-t.workers[name].lastHeard >= t.cfg.Lease {
			t.WorkerDied(name)
		}
	}
}

// WorkerDied forgets a worker and ends the attempt that it was running. If the worker is alive
// after all, its report is refused, and its next request for work counts as that of a new worker.
//
// Unlike in the paper, the worker's completed map tasks stay completed, since their output is in a
// shared folder. If the output is gone, a reduce task reports that; see [Table.Redo].
func (t *Table) WorkerDied(name string) {
	w := t.workers[name]
	if w == nil {
		return
	}
	if w.busy {
		t.stats.Expired++
		t.blameDeath(w.order.ID, w.order.Attempt) // only for §4.6: a death never fails the job
	}
	t.abandonAttempt(w)
	delete(t.workers, name)
}

// abandonAttempt ends the attempt that a worker is running, if any. The task becomes idle again,
// unless another attempt at it is running.
func (t *Table) abandonAttempt(w *worker) {
	if !w.busy {
		return
	}
	w.busy = false
	id := w.order.ID
	task := t.task(id)
	task.running = slices.DeleteFunc(task.running,
		func(e execution) bool { return e.attempt == w.order.Attempt })
	if len(task.running) == 0 {
		delete(t.phases[id.Phase].inProgress, id.N)
		t.makeIdle(id)
	}
}

// Over reports whether the job has succeeded (§3.1, step 7) or failed.
func (t *Table) Over() bool {
	succeeded := t.allCompleted(Map) && t.allCompleted(Reduce) && len(t.uncommitted) == 0
	return succeeded || t.failure != nil
}

// Err returns why the job has failed, or nil if it has not.
func (t *Table) Err() error { return t.failure }

// Counters returns the job's counters: their sums over all done tasks, each counted once however
// often it was attempted (§4.9).
func (t *Table) Counters() map[string]int64 {
	sums := map[string]int64{}
	for p := range t.phases {
		for i := range t.phases[p].tasks {
			for name, n := range t.phases[p].tasks[i].counters {
				sums[name] += n
			}
		}
	}
	return sums
}

// Holder returns the worker that runs an attempt, or "" if the attempt is not running.
func (t *Table) Holder(id ID, a Attempt) string {
	if e := t.execution(id, a); e != nil {
		return e.worker
	}
	return ""
}

// allCompleted reports whether every task of a phase is completed.
func (t *Table) allCompleted(p Phase) bool {
	return t.phases[p].completed == len(t.phases[p].tasks)
}

// task returns a task's row, or nil if the job has no such task.
func (t *Table) task(id ID) *taskState {
	if id.Phase != Map && id.Phase != Reduce || id.N < 0 || id.N >= len(t.phases[id.Phase].tasks) {
		return nil
	}
	return &t.phases[id.Phase].tasks[id.N]
}

// execution returns the state of an attempt, or nil if the attempt is not running.
func (t *Table) execution(id ID, a Attempt) *execution {
	task := t.task(id)
	if task == nil {
		return nil
	}
	i := slices.IndexFunc(task.running, func(e execution) bool { return e.attempt == a })
	if i < 0 {
		return nil
	}
	return &task.running[i]
}
