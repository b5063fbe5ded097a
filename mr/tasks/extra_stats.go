package tasks

import (
	"cmp"
	"slices"
	"time"
)

// Stats summarizes the state of a job.
type Stats struct {
	Done, Running, Total [2]int // tasks, by phase
	Attempts             int    // attempts started, with backups
	Backups              int    // attempts started as backups
	BackupsWon           int    // backups that finished first
	Expired              int    // attempts of workers that died or fell silent
	Failed               int    // attempts reported as failed
	Redone               int    // map tasks redone because their output was lost
	Stale                int    // reports refused because their attempt was not running
	Local                int    // map tasks started at a host of their input
	Skipped              int    // records left out
}

// countAttempt counts the attempt that a worker at host has just been given.
func (t *Table) countAttempt(o Order, host string) {
	t.stats.Attempts++
	switch {
	case o.Backup:
		t.stats.Backups++
	case o.ID.Phase == Map && t.cfg.Hosts != nil && slices.Contains(t.cfg.Hosts(o.ID.N), host):
		t.stats.Local++
	}
}

// Stats returns the present state of the job.
func (t *Table) Stats() Stats {
	s := t.stats
	for p := range t.phases {
		ph := &t.phases[p]
		s.Done[p], s.Running[p], s.Total[p] = ph.completed, len(ph.inProgress), len(ph.tasks)
	}
	return s
}

// Done returns the accepted attempt at a task, or 0 if there is none yet.
func (t *Table) Done(id ID) Attempt { return t.task(id).accepted }

// WorkerView describes a live worker.
type WorkerView struct {
	Name    string
	Seen    time.Duration // when it was last heard from
	Busy    bool          // the worker is running the attempt that the next two fields name
	ID      ID
	Attempt Attempt
}

// Workers lists the live workers, by name.
func (t *Table) Workers() []WorkerView {
	var views []WorkerView
	for name, w := range t.workers {
		views = append(views, WorkerView{name, w.lastHeard, w.busy, w.order.ID, w.order.Attempt})
	}
	slices.SortFunc(views, func(a, b WorkerView) int { return cmp.Compare(a.Name, b.Name) })
	return views
}
