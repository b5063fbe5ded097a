package tasks

import (
	"slices"
	"time"
)

// stalled reports whether a worker is heard from, but has not got on for a lease: its disk hangs,
// or replies don't reach it. Nobody waits for such a worker. Its attempt stays valid, since it may
// only be slow.
func (t *Table) stalled(w *worker) bool { return w.seen-w.progress >= t.cfg.Lease }

// Blocked is [Table.Heartbeat] for a worker that has waited for one file operation since its last
// heartbeat.
func (t *Table) Blocked(now time.Duration, name string, id ID, a Attempt) bool {
	w := t.workers[name]
	if w == nil {
		return false
	}
	w.seen = max(w.seen, now)
	return t.Holder(id, a) == name
}

// stranded chooses a task that only stalled workers run.
func (t *Table) stranded(p Phase, name string) (n int, ok bool) {
	getsOn := func(r run) bool { return !t.stalled(t.workers[r.worker]) }
	for i := range t.phases[p].active {
		k := &t.phases[p].tasks[i]
		if slices.ContainsFunc(k.runs, getsOn) ||
			slices.Contains(k.avoid, name) && t.othersThan(k.avoid) {
			continue
		}
		if !ok || i < n {
			n, ok = i, true
		}
	}
	return n, ok
}

// anyMayWrite reports whether a worker gets on whose last attempt has not failed to write.
func (t *Table) anyMayWrite() bool {
	for _, w := range t.workers {
		if !w.cantWrite && !t.stalled(w) {
			return true
		}
	}
	return false
}
