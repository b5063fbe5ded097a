package sync

import (
	"fmt"
	"path"
	"runtime"
	"strings"
	"sync/atomic"
	"time"
)

// stuckTimeout is the virtual time after which a goroutine that waits for a lock counts as stuck.
const stuckTimeout = time.Second

// stuckHandler holds the function that was passed to OnStuck, or nil.
var stuckHandler atomic.Pointer[func(waiterSite, holderSite string)]

// OnStuck registers handler to be called when a goroutine has waited a second for a lock. The
// arguments describe where that goroutine requested the lock, and where the lock was last
// acquired. A nil handler removes the registration.
func OnStuck(handler func(waiterSite, holderSite string)) {
	if handler == nil {
		stuckHandler.Store(nil)
		return
	}
	stuckHandler.Store(&handler)
}

// awaitGrant blocks until req has been granted the lock. If the wait lasts for stuckTimeout,
// awaitGrant calls the handler registered with [OnStuck], and then continues to wait.
func (m *RWMutex) awaitGrant(req request) {
	handler := stuckHandler.Load()
	// Start the timer even without a handler, so that registering a handler does not change the
	// order in which goroutines run.
	select {
	case <-req.granted:
		return
	case <-time.After(stuckTimeout):
	}

	// If several goroutines are stuck behind the same holder, only the first one reports it.
	m.mu.Lock()
	holderSite := m.holderSite
	isFirst := !m.reportedStuck
	m.reportedStuck = true
	m.mu.Unlock()
	if isFirst && handler != nil {
		(*handler)(req.site.String(), holderSite.String())
	}
	<-req.granted
}

// A callSite holds the program counters of the innermost calls that requested a lock. The array
// has room for this package's own methods and for the code that called them.
type callSite [6]uintptr

// currentCallSite returns the caller's callSite. Capturing it is slow, so the result is empty
// unless a handler is registered.
func currentCallSite() callSite {
	const skippedFrames = 2 // runtime.Callers and currentCallSite
	var site callSite
	if stuckHandler.Load() != nil {
		runtime.Callers(skippedFrames, site[:])
	}
	return site
}

// String describes the innermost call outside this package's locks, as in
// "raft.(*Raft).Start (raft.go:42)".
func (s callSite) String() string {
	frames := runtime.CallersFrames(s[:])
	for {
		f, more := frames.Next()
		isLockCode := strings.Contains(f.Function, "/standin/sync.(*") ||
			strings.HasSuffix(f.Function, "/standin/sync.currentCallSite")
		if !isLockCode {
			return fmt.Sprintf("%s (%s:%d)", path.Base(f.Function), path.Base(f.File), f.Line)
		}
		if !more {
			return "somewhere"
		}
	}
}
