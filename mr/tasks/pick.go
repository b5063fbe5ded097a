package tasks

import (
	"slices"
	"time"
)

// makeIdle queues a task to be handed out, unless it is queued already.
func (t *Table) makeIdle(id ID) {
	ph, task := &t.phases[id.Phase], t.task(id)
	if task.queued {
		return
	}
	task.queued = true
	ph.idle.push(id.N)
	if id.Phase != Map || t.cfg.Hosts == nil {
		return
	}
	for _, host := range t.cfg.Hosts(id.N) {
		if ph.idleAt[host] == nil {
			ph.idleAt[host] = &queue{}
		}
		ph.idleAt[host].push(id.N)
	}
}

// takeIdle takes an idle task for the named worker. It prefers a task whose input is at the
// worker's host (locality, §3.4).
func (t *Table) takeIdle(p Phase, name, host string) (n int, ok bool) {
	ph := &t.phases[p]
	if q := ph.idleAt[host]; q != nil {
		if n, ok = t.take(p, q, name); ok {
			return n, true
		}
	}
	return t.take(p, &ph.idle, name)
}

// take takes the first task of a queue that is still idle and suits the named worker.
func (t *Table) take(p Phase, q *queue, name string) (int, bool) {
	for _, n := range *q {
		task := &t.phases[p].tasks[n]
		// The task may have been taken from another queue, or completed by Replay.
		idle := task.queued && task.accepted == 0
		if idle && t.leaveToOthers(task, name) {
			continue
		}
		task.queued = false
		if n == (*q)[0] {
			*q = (*q)[1:]
		}
		if idle {
			return n, true
		}
	}
	return 0, false
}

// straggler chooses a task in progress of which the named worker runs a backup (§3.6). It is the
// task that has run longest, provided that it has run much longer than the median of its phase and
// has no backup yet.
func (t *Table) straggler(now time.Duration, p Phase, name string) (n int, ok bool) {
	ph := &t.phases[p]
	median, known := ph.durations.median()
	if !known || t.cfg.NoBackups {
		return 0, false
	}
	bound := max(t.cfg.BackupAfter, time.Duration(t.cfg.BackupFactor*float64(median)))
	longest := time.Duration(-1)
	for i := range ph.inProgress {
		task := &ph.tasks[i]
		if len(task.running) != 1 || task.faults.occurredOn(name) {
			continue
		}
		// The lowest number wins a tie, so that Go's random order of iteration does not matter.
		d := now - task.running[0].started
		if d > bound && (d > longest || d == longest && i < n) {
			longest, n, ok = d, i, true
		}
	}
	return n, ok
}

// queue lists the numbers of tasks in the order in which the tasks became idle. A task may be in
// several queues. Once it is taken from one of them, [Table.take] skips it in the others.
type queue []int

func (q *queue) push(n int) { *q = append(*q, n) }

// durations records how long the most recently completed tasks of a phase took.
type durations struct {
	last  [256]time.Duration
	count int
}

func (d *durations) add(took time.Duration) {
	d.last[d.count%len(d.last)] = took
	d.count++
}

// median returns the median of the recorded durations, and false if there are none.
func (d *durations) median() (time.Duration, bool) {
	if d.count == 0 {
		return 0, false
	}
	s := slices.Clone(d.last[:min(d.count, len(d.last))])
	slices.Sort(s)
	return s[len(s)/2], true
}
