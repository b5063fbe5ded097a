package stalls

import (
	"sync/atomic"
	"time"

	"6.824/labrpc/labtest/internal/goroutine"
	"6.824/labrpc/labtest/internal/race"
)

// An Owner is the entity to which a goroutine belongs. It is either a simulated process or an
// actor. An actor is a part of the test, such as a client. The Owner is stored in the goroutine's
// [goroutine.Group], so new goroutines inherit it.
type Owner struct {
	Name         string
	Group        goroutine.Group
	Director     *Director                 // nil if the run has no director
	Process      interface{ Alive() bool } // nil for an actor
	DetectsRaces bool                      // whether the run looks for data races; see [Jitter]
	Restarted    bool                      // whether the machine has run a process before this one

	// Print records the owner's output in the trace. It is nil unless the run is traced.
	Print func(text string)
	// Panicking returns a function that fails the run with the calling goroutine's panic, or nil
	// if the run has ended.
	Panicking func(value any) (report func())
	// NoteTime reports the virtual time to the watchdog, which aborts a run whose time stops.
	NoteTime func()
	// WaitOutPause, if not nil, blocks while the owner's machine is paused.
	WaitOutPause func()
	// NewSibling creates an actor with the owner's name, and moves the calling goroutine to it.
	NewSibling func() *Owner
	// NewServer creates an actor that handles the named server's requests from now on, and moves
	// the calling goroutine to it.
	NewServer func(name string) *Owner

	// variables maps the address of each package-level variable to that of the owner's private
	// copy. It is nil if the owner has no copies.
	variables map[any]any
	stopper   stopper                    // blocks the goroutines after a crash
	lastSpin  atomic.Pointer[spinWakeup] // the latest forced sleep of a spinning goroutine

	// Director.mu guards the remaining fields.
	hasVisitedSite bool
	firstVisitAt   time.Duration // when one of the goroutines first reached a [Site]
	booted         bool          // whether MarkBooted has been called
	processOrder
}

// Current returns the owner of the calling goroutine, or nil outside of a simulation.
func Current() *Owner {
	o, _ := goroutine.Value().(*Owner)
	return o
}

// Alive reports whether o is an actor, or a process that has not crashed.
func (o *Owner) Alive() bool { return o.Process == nil || o.Process.Alive() }

// Enter makes o the owner of the calling goroutine. It also discards the director's record of the
// goroutine, so the director treats the goroutine as newly started.
func (o *Owner) Enter() {
	o.Group.Enter()
	if d := o.Director; d != nil {
		d.mu.Lock()
		defer d.mu.Unlock()
		delete(d.tasks, goroutine.ID())
	}
}

// MarkBooted records that the process has been set up, and may receive RPCs from now on.
func (o *Owner) MarkBooted() {
	if d := o.Director; d != nil {
		d.mu.Lock()
		defer d.mu.Unlock()
		// For the prediction of deadlocks, all lock and channel requests so far happen before any
		// later ones.
		o.bootRequests = o.allRequests
		o.booted = true
	}
}

// CatchesPanics reports whether a panic on one of o's goroutines should fail the run instead of
// ending the test binary. A failed run can be explained, and its faults can be minimized.
//
// To catch a panic, the goroutine's function must be called through package reflect, whose
// internal synchronization could hide a data race. So under the race detector, only runs with
// stalls catch panics.
func (o *Owner) CatchesPanics() bool { return !race.Enabled || o.mayStall() }

func (o *Owner) mayStall() bool { return o.Director != nil && o.Director.stallsEnabled }

// CatchPanic recovers from a panic and fails the run. It must be deferred.
//
// A panic in a crashed process still ends the test binary, as it does in the course's tests. In a
// run with stalls such a panic is ignored, because a stall may have kept the goroutine alive.
func (o *Owner) CatchPanic() {
	if !o.Alive() && !o.mayStall() {
		return
	}
	value := recover()
	if value == nil || !o.Alive() {
		return
	}
	report := o.Panicking(value)
	if report != nil {
		report()
	}
}
