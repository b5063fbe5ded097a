package tasks

import (
	"slices"
	"time"
)

// When to give up: attempts that fail because of the job's functions, or of the workers' disks.

// Fail records that an attempt has failed. Its task becomes idle again, unless another attempt at
// it is running. What else happens depends on the [FailureKind].
func (t *Table) Fail(now time.Duration, id ID, a Attempt, f Failure) {
	e := t.execution(id, a)
	if e == nil {
		t.stats.Stale++
		return
	}
	name := e.worker
	w := t.workers[name]
	w.lastHeard = max(w.lastHeard, now)
	t.stats.Failed++
	t.abandonAttempt(w)
	switch f.Kind {
	case Lost:
		for _, in := range f.Lost {
			if redone := t.Redo(ID{Map, in.Map}, in.Attempt, f.Reason); redone {
				t.stats.Redone++
			}
		}
	case Storage:
		t.writeFailed(now, id, w, f)
	case Fatal:
		t.failJob("%s: %s", t.cfg.Name(id), f.Reason)
	default:
		t.functionFailed(id, name, f)
	}
}

// functionFaults counts the attempts at a task that the job's functions or input have failed.
type functionFaults struct {
	count   int      // without the panics at records that are now skipped
	workers []string // those that have reported one
}

func (f *functionFaults) occurredOn(worker string) bool {
	return slices.Contains(f.workers, worker)
}

// functionFailed handles an attempt that failed on the named worker because a function of the job
// panicked, or the input was unreadable. The job fails if that happens too often to one task.
func (t *Table) functionFailed(id ID, name string, f Failure) {
	task := t.task(id)
	if !task.faults.occurredOn(name) {
		task.faults.workers = append(task.faults.workers, name)
	}
	ordered := t.workers[name].order.Skip
	if slices.Contains(task.records.skip, f.Record) && !slices.Contains(ordered, f.Record) {
		return // the attempt began before the record was skipped, as a backup may
	}
	task.faults.count++
	skipped := t.blameRecord(id, f.Record)
	if f.TooLarge && !t.anyHealthy(task.faults.workers...) { // another may have more memory
		t.failJob("%s: %s", t.cfg.Name(id), f.Reason)
	} else if !skipped && task.faults.count >= t.cfg.MaxFailures {
		t.failJob("%s failed %d times: %s", t.cfg.Name(id), task.faults.count, f.Reason)
	}
}

// leaveToOthers reports whether a task has failed on the named worker, and a healthy worker exists
// on which it has not. The fault may lie with the machine, so the healthy worker should try first.
// But a quiet one may hang, and never come. Each failure prolongs the wait for it, so that a faulty
// machine does not use up the task's attempts while a sound one computes.
func (t *Table) leaveToOthers(task *taskState, name string) bool {
	if !task.faults.occurredOn(name) {
		return false
	}
	hung := t.quietWorkers(t.quietLimit(task.faults.count))
	return t.anyHealthy(append(hung, task.faults.workers...)...)
}

// failingWrites says whether a worker has failed to write since a task was last completed.
type failingWrites struct {
	failing bool
	since   time.Duration // the time of the first such failure
}

// writeFailed handles an attempt that failed because worker w could not write. The job fails if
// writes have been failing for longer than [Config].Patience and no healthy worker is left.
func (t *Table) writeFailed(now time.Duration, id ID, w *worker, f Failure) {
	w.health.cantWrite = true
	if !t.writes.failing {
		t.writes = failingWrites{failing: true, since: now}
	}
	if now-t.writes.since > t.cfg.Patience && !t.anyHealthy() {
		t.failJob("no worker could write for %v: %s: %s", t.cfg.Patience, t.cfg.Name(id), f.Reason)
	}
}

// noteSuccess handles an attempt that is accepted. Its worker has written the output.
func (t *Table) noteSuccess(e *execution) {
	t.workers[e.worker].health.cantWrite, t.writes = false, failingWrites{}
	if e.backup {
		t.stats.BackupsWon++
	}
}
