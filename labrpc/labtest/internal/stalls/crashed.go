package stalls

import (
	"sync"
	"sync/atomic"
	"time"
)

// This file stops the goroutines of a crashed process.
//
// Go cannot end a goroutine from outside, so code that has no Kill method, or ignores it, would
// keep running after every crash. Instead, such goroutines block for ever at their next [Site],
// sleep or loop iteration. They do not exit, because that would run their deferred calls, which a
// real crash does not.

// Grace is the usual grace period in which the goroutines of a crashed process may exit
// voluntarily. It counts the distinct virtual times (instants) at which any of them runs. A
// duration would be expensive for code that polls quickly.
const Grace = 100

// A stopper decides when the goroutines of one process must block.
type stopper struct {
	stopping atomic.Bool // whether Stop has been called

	mu               sync.Mutex
	instantsLeft     int           // the rest of the grace period
	lastInstant      int64         // the latest instant that was counted, in Unix nanoseconds
	keepRunningCount int           // the number of KeepRunning calls not yet released
	resume           chan struct{} // closed to wake the blocked goroutines; nil if there are none
}

// Stop makes o's goroutines block after a grace period of the given number of instants. Goroutines
// that honor the server's Kill method return within that period, which frees their memory.
func (o *Owner) Stop(grace int) {
	s := &o.stopper
	s.mu.Lock()
	defer s.mu.Unlock()
	s.instantsLeft = grace
	s.stopping.Store(true)
}

// BlockIfStopped blocks as long as the process of the calling goroutine is stopped. It also
// reports the virtual time to the watchdog, which would otherwise mistake an expensive loop that
// sleeps for a loop that freezes the clock.
func BlockIfStopped() {
	o := Current()
	if o == nil {
		return
	}
	o.NoteTime()
	if !o.stopper.stopping.Load() {
		return
	}
	for {
		resume := o.stopper.admit()
		if resume == nil {
			return
		}
		<-resume
	}
}

// admit returns nil if a goroutine may run now, which may use up an instant of the grace period.
// Otherwise it returns the channel on which the goroutine must wait before it asks again.
func (s *stopper) admit() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now().UnixNano()
	if s.keepRunningCount > 0 || now == s.lastInstant {
		return nil
	}
	if s.instantsLeft > 0 {
		s.instantsLeft--
		s.lastInstant = now
		return nil
	}
	if s.resume == nil {
		s.resume = make(chan struct{})
	}
	return s.resume
}

// KeepRunning lets o's goroutines run until done is called, even if they have been stopped. All
// simulated processes share the package-level variables, so a crashed process may hold a lock that
// a live process needs.
func (o *Owner) KeepRunning() (done func()) {
	s := &o.stopper
	s.mu.Lock()
	defer s.mu.Unlock()
	s.keepRunningCount++
	if s.resume != nil {
		close(s.resume)
		s.resume = nil
	}
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.keepRunningCount--
	}
}

// Spawn calls start, and returns a function that stops the goroutines that start created. They get
// a grace period, since a test may be waiting for their answer. Outside of a simulation o is nil,
// and stop does nothing.
func (o *Owner) Spawn(start func()) (stop func()) {
	if o == nil {
		start()
		return func() {}
	}
	child := o.NewSibling()
	defer o.Group.Enter()
	start()
	return func() { child.Stop(Grace) }
}
