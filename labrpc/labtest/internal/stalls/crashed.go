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
// sleep or loop iteration. They must not exit, because exiting would run their deferred calls, and
// a real crash runs no deferred calls.

// Grace is the usual grace period in which the goroutines of a crashed process may exit
// voluntarily. Its unit is the instant: a distinct virtual time at which any of these goroutines
// runs. The period is not a duration, because simulating a fixed duration is expensive if the code
// polls at short intervals.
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

// BlockIfStopped blocks as long as the process of the calling goroutine is stopped or paused.
//
// It also reports the virtual time to the watchdog, which aborts runs whose virtual time stops
// advancing. Without the report, the watchdog could mistake a slow loop that does sleep for a busy
// loop.
func BlockIfStopped() {
	o := Current()
	if o == nil {
		return
	}
	o.NoteTime()
	if o.WaitOutPause != nil {
		o.WaitOutPause()
	}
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

// Spawn calls start, and returns a function that stops all goroutines created by start. The
// goroutines get a grace period, since a test may be waiting for their answer. Outside of a
// simulation o is nil, and stop does nothing.
func (o *Owner) Spawn(start func()) (stop func()) {
	if o == nil {
		start()
		return func() {}
	}
	// NewSibling moves this goroutine to the new owner, which start's goroutines then inherit. The
	// deferred call moves this goroutine back to o.
	child := o.NewSibling()
	defer o.Group.Enter()
	start()
	return func() { child.Stop(Grace) }
}
