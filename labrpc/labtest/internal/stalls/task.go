package stalls

import (
	"time"

	"6.824/labrpc/labtest/internal/goroutine"
)

// A task is a director's record of one goroutine. Director.mu guards it.
type task struct {
	owner  *Owner
	number int32 // identifies the goroutine in the journal; see [Step]

	lastSite     *Site         // the site that the goroutine visited last, or nil
	previousSite *Site         // the site that it visited before lastSite, or nil
	lastSiteAt   time.Duration // when it reached lastSite; set only if stalls are enabled
	stall        *Stall        // the stall at lastSite, or nil
	// unresolvedStall is the goroutine's latest stall until the next synchronizing operation after
	// it is known, and then nil.
	unresolvedStall *Stall

	lockWait     *lockWait     // nil unless the goroutine is waiting for a lock
	locksHeld    int           // the number of locks that the goroutine holds
	lastLockSite *Site         // the site of its latest Lock call, or nil
	lastLockAt   time.Duration // when it reached lastLockSite

	taskJournal
	taskOrder
}

// currentTask returns the task of the calling goroutine, whose owner is o. d.mu must be held.
func (d *Director) currentTask(o *Owner) *task {
	id := goroutine.ID()
	t := d.tasks[id]
	if t == nil || t.owner != o {
		d.tasksCreated++
		t = &task{owner: o, number: d.tasksCreated}
		d.tasks[id] = t
	}
	return t
}

// withTask calls f with the calling goroutine's director and task, while holding Director.mu. It
// does nothing if the run has no director.
func withTask(f func(*Director, *task)) {
	if o := CurrentIfDirected(); o != nil {
		d := o.Director
		d.mu.Lock()
		defer d.mu.Unlock()
		f(d, d.currentTask(o))
	}
}

// moveTo records that the goroutine has reached a site. It also fills in the operations before and
// after t.unresolvedStall, if the site reveals them.
func (t *task) moveTo(site *Site) {
	t.previousSite = t.lastSite
	t.lastSite = site
	t.stall = nil

	stall := t.unresolvedStall
	if stall == nil {
		return
	}
	switch {
	case !site.After:
		stall.to = site.Op
		t.unresolvedStall = nil
	case site.Op.What == stall.Site.Func:
		// The stalled function has returned. Its caller's lines are more informative.
		stall.from, stall.to = site.Op, site.Other
	default:
		t.unresolvedStall = nil
	}
}

// Fork captures the state that a new goroutine inherits, and must be called before the go
// statement. The new goroutine calls inherit first, to take over its parent's vector clock,
// position in the journal, and client operation.
func Fork() (inherit func()) {
	var parentClock clock
	var parentSeq int32
	var operation *Operation
	withTask(func(d *Director, parent *task) {
		parentSeq = parent.lastSeq
		operation = parent.operation
		if d.predictsFor(parent) {
			parentClock = parent.syncClock()
		}
	})
	return func() {
		withTask(func(_ *Director, child *task) {
			child.clock = parentClock
			child.lastSeq = parentSeq
			child.operation = operation
		})
	}
}
