package tasks

import (
	"slices"
	"time"
)

// stalled reports whether a worker still sends messages, but has made no progress for a lease: its
// disk hangs, or the coordinator's replies don't reach it. Progress is a new request for work, or
// a heartbeat of a running attempt that is not blocked. Another worker runs a backup of a stalled
// worker's task. The stalled worker's attempt stays valid, since the worker may only be slow.
func (t *Table) stalled(w *worker) bool { return w.lastHeard-w.lastProgress >= t.cfg.Lease }

// Blocked is [Table.Heartbeat] for a worker that has been waiting for one and the same file
// operation since its previous heartbeat. The worker counts as alive, but not as making progress.
func (t *Table) Blocked(now time.Duration, name string, id ID, a Attempt) bool {
	w := t.workers[name]
	if w == nil {
		return false
	}
	w.lastHeard = max(w.lastHeard, now)
	return t.Holder(id, a) == name
}

// stalledTask chooses a task in progress of which the named worker runs a backup, because all
// workers that run the task are stalled. Of several such tasks it chooses the lowest number.
func (t *Table) stalledTask(p Phase, name string) (n int, ok bool) {
	progressing := func(e execution) bool { return !t.stalled(t.workers[e.worker]) }
	for i := range t.phases[p].inProgress {
		task := &t.phases[p].tasks[i]
		if slices.ContainsFunc(task.running, progressing) || t.leaveToOthers(task, name) {
			continue
		}
		if !ok || i < n {
			n, ok = i, true
		}
	}
	return n, ok
}

// anyHealthy reports whether a worker, other than the excepted ones, is healthy: neither stalled
// nor known to be unable to write.
func (t *Table) anyHealthy(except ...string) bool {
	for name, w := range t.workers {
		if !w.cantWrite && !t.stalled(w) && !slices.Contains(except, name) {
			return true
		}
	}
	return false
}
