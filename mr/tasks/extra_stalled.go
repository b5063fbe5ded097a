package tasks

import (
	"math"
	"slices"
	"time"
)

// Heartbeats bring a problem of their own: a worker whose task hangs still sends them. So they also
// report progress, and a task on which no attempt makes any is given to one more worker. The
// attempts that hang stay valid, since they may only be slow.

// Progress is what a heartbeat says about its attempt. The zero Progress means that all is well.
type Progress struct {
	// Record is the record that the worker will use next, counted from 1. It is 0 unless the
	// attempt is careful; see [Order].
	Record int64
	// Blocked says that the worker has been waiting for one and the same file operation since its
	// previous heartbeat.
	Blocked bool
	// Quiet is how long the attempt has not read, written, emitted or begun a record.
	Quiet time.Duration
}

// health is what is known about a live worker's ability to work.
type health struct {
	progressed time.Duration // see [Table.stalled]
	cantWrite  bool          // the worker has failed to write, and has completed no task since
}

// noteProgress records what a heartbeat says about a running attempt.
func (t *Table) noteProgress(now time.Duration, id ID, e *execution, p Progress) {
	p.Record = max(p.Record, e.progress.Record) // heartbeats may be reordered
	e.progress = p
	records := &t.task(id).records
	records.reached = max(records.reached, p.Record-1)
	if !p.Blocked {
		t.workers[e.worker].health.progressed = now
	}
}

// stalled reports whether a worker still sends messages, but has made no progress for a lease: its
// disk hangs, or the coordinator's replies don't reach it. Progress is a new request for work, or
// a heartbeat of a running attempt that is not blocked.
func (t *Table) stalled(w *worker) bool { return w.lastHeard-w.health.progressed >= t.cfg.Lease }

// quietLimit returns for how many nanoseconds an attempt may be quiet: a lease, and ten times as
// long for each further try at its task. A Duration could overflow.
func (t *Table) quietLimit(tries int) float64 { return float64(t.cfg.Lease) * math.Pow10(tries) }

// hangs reports whether every attempt at a task is on a stalled worker, or has been quiet for too
// long. A function that hangs can't be told from one that computes for long, so the wait grows
// quickly: a lease for one quiet attempt, ten for two, and so on. It is never less than what makes
// a straggler.
func (t *Table) hangs(task *taskState, usual time.Duration) bool {
	attempts, shortest := 0, time.Duration(math.MaxInt64)
	for _, e := range task.running {
		if !t.stalled(t.workers[e.worker]) {
			attempts++
			shortest = min(shortest, e.progress.Quiet)
		}
	}
	wait := t.quietLimit(attempts - 1)
	return float64(shortest) >= max(wait, t.cfg.BackupFactor*float64(usual))
}

// stalledTask chooses a task that hangs, of which the named worker runs a backup. Of several such
// tasks it chooses the lowest number.
func (t *Table) stalledTask(p Phase, name string) (n int, ok bool) {
	ph := &t.phases[p]
	usual, _ := ph.durations.median()
	for i := range ph.inProgress {
		task := &ph.tasks[i]
		if !t.hangs(task, usual) || t.leaveToOthers(task, name) {
			continue
		}
		if !ok || i < n {
			n, ok = i, true
		}
	}
	return n, ok
}

// quietWorkers returns the workers whose attempts have reached a quietLimit, in any order.
func (t *Table) quietWorkers(limit float64) (names []string) {
	for name, w := range t.workers {
		if w.busy && float64(t.execution(w.order.ID, w.order.Attempt).progress.Quiet) >= limit {
			names = append(names, name)
		}
	}
	return names
}

// anyHealthy reports whether a worker, other than the excepted ones, is healthy: neither stalled
// nor known to be unable to write.
func (t *Table) anyHealthy(except ...string) bool {
	for name, w := range t.workers {
		if !w.health.cantWrite && !t.stalled(w) && !slices.Contains(except, name) {
			return true
		}
	}
	return false
}
