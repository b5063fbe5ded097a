package stalls

import (
	"time"

	"6.824/labrpc/labtest/internal/goroutine"
)

// A task is a director's record of one goroutine. Director.mu guards it.
//
// A site is a point in the source just before or after a synchronizing operation, such as Lock. A
// goroutine may stall (be descheduled) at a site.
type task struct {
	owner  *Owner
	number int32 // identifies the goroutine in the journal, the log of executed lines

	lastSite     *Site         // the site that the goroutine visited last, or nil
	previousSite *Site         // the site that it visited before lastSite, or nil
	lastSiteAt   time.Duration // when it reached lastSite; set only if stalls are enabled
	stall        *Stall        // the stall at lastSite, or nil
	// A report names the operations before and after each stall. If the goroutine stalls just
	// after an operation, the next operation is not known yet. unresolvedStall holds such a stall
	// until moveTo completes it at a later site. At all other times it is nil.
	unresolvedStall *Stall

	lockWait     *lockWait     // nil unless the goroutine is waiting for a lock
	locksHeld    int           // the number of locks that the goroutine holds
	lastLockSite *Site         // the site of its latest Lock call, or nil
	lastLockAt   time.Duration // when it reached lastLockSite

	taskJournal // state for recording executed lines
	taskOrder   // state for predicting deadlocks
}

// currentTask returns the task of the calling goroutine, and creates the task if necessary. o must
// be the goroutine's owner. d.mu must be held.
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

// moveTo records that the goroutine has reached a site. If the goroutine has an unresolved stall,
// moveTo uses the new site to update the two lines between which that stall is reported.
func (t *task) moveTo(site *Site) {
	t.previousSite = t.lastSite
	t.lastSite = site
	t.stall = nil

	stall := t.unresolvedStall
	if stall == nil {
		return
	}
	precedesOp := !site.After
	opName := site.Op.What
	switch {
	case precedesOp:
		// This is the first operation after the stall.
		stall.to = site.Op
		t.unresolvedStall = nil
	case opName == stall.Site.Func:
		// The function in which the goroutine stalled has just returned. Report the stall at the
		// caller's lines, which are more informative, and keep looking for the next operation.
		call, nextStatement := site.Op, site.Other
		stall.from, stall.to = call, nextStatement
	default:
		// Another operation has already completed. Keep the lines that the stall has.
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
