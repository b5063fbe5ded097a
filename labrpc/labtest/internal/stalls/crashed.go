package stalls

import (
	"sync"
	"sync/atomic"
	"time"

	"6.824/labrpc/labtest/internal/goroutine"
)

// Go can't end a goroutine from outside, and code without a Kill, or with loops that ignore it,
// would run on after each crash. So the goroutines of a crashed process block for good at their
// next site, sleep or loop. They don't exit, because their deferred calls would run, which those
// of a real process don't.

// An ending is the state of a process whose goroutines are to stop.
type ending struct {
	begun atomic.Bool

	mu      sync.Mutex
	grace   int           // instants at which its goroutines may still run
	instant int64         // the latest of those
	needed  int           // goroutines of others that wait for it: see KeepRunning
	resume  chan struct{} // closed to wake the goroutines that have stopped; nil if none has
}

// Grace is how long goroutines usually get to end by themselves. It counts the points of virtual
// time, or instants, at which any of them runs, so that fast polling can't make it costly.
const Grace = 100

// Current returns the owner of the calling goroutine, or nil.
func Current() *Owner {
	o, _ := goroutine.Value().(*Owner)
	return o
}

// Stop makes the goroutines of a dead process stop, once they have run at grace more instants.
// Those that heed Kill use these to return, which frees their memory.
func (o *Owner) Stop(grace int) {
	e := &o.ending
	e.mu.Lock()
	defer e.mu.Unlock()
	e.grace = grace
	e.begun.Store(true)
}

// Proceed does not return if the process of the calling goroutine has been stopped. It also notes
// the virtual time, so that a costly loop that sleeps is not taken for one that stops the clock.
func Proceed() {
	o := Current()
	if o == nil {
		return
	}
	o.NoteTime()
	if o.ending.begun.Load() {
		for resume := o.ending.stopped(); resume != nil; resume = o.ending.stopped() {
			<-resume
		}
	}
}

// stopped returns the channel that a goroutine must wait on, or nil if it may go on.
func (e *ending) stopped() <-chan struct{} {
	e.mu.Lock()
	defer e.mu.Unlock()
	switch now := time.Now().UnixNano(); {
	case e.needed > 0 || now == e.instant:
		return nil
	case e.grace > 0:
		e.grace = e.grace - 1
		e.instant = now
		return nil
	case e.resume == nil:
		e.resume = make(chan struct{})
	}
	return e.resume
}

// KeepRunning lets o's goroutines run until done is called, even if they have been stopped. All
// simulated processes share the package-level variables, so a dead one may hold a lock that a live
// one wants.
func (o *Owner) KeepRunning() (done func()) {
	e := &o.ending
	e.mu.Lock()
	defer e.mu.Unlock()
	e.needed++
	if e.resume != nil {
		close(e.resume)
		e.resume = nil
	}
	return func() {
		e.mu.Lock()
		defer e.mu.Unlock()
		e.needed--
	}
}

// Spawn calls start, and returns a function that stops the goroutines that start has begun. They
// get some grace, since a test may be waiting for their answer. If o is nil, as it is outside of a
// simulation, they can't be stopped.
func (o *Owner) Spawn(start func()) (stop func()) {
	if o == nil {
		start()
		return func() {}
	}
	child := o.Sibling()
	defer o.Group.Enter()
	start()
	return func() { child.Stop(Grace) }
}
