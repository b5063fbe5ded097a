package sync

import (
	"fmt"
	"path"
	"runtime"
	"strings"
	"sync/atomic"
	"time"
)

// stuck is the function of OnStuck.
var stuck atomic.Pointer[func(wants, took string)]

// OnStuck makes this package call f when a lock is held for a second while a goroutine waits for
// it, with the statements that want it and that took it last. A nil f ends that.
func OnStuck(f func(wants, took string)) {
	if f == nil {
		stuck.Store(nil)
		return
	}
	stuck.Store(&f)
}

// wait waits for a turn.
func (m *RWMutex) wait(w waiter) {
	tell := stuck.Load()
	select { // also if nobody listens, or tracing would change the schedule
	case <-w.turn:
	case <-time.After(time.Second):
		m.mu.Lock()
		took, told := m.holder, m.told
		m.told = true
		m.mu.Unlock()
		if !told && tell != nil { // the first who waits says it for all
			(*tell)(w.at.String(), took.String())
		}
		<-w.turn
	}
}

// A place is where a lock was asked for: the innermost calls.
type place [6]uintptr

func here() (p place) {
	if stuck.Load() != nil {
		runtime.Callers(2, p[:])
	}
	return p
}

// String returns the innermost function outside of this package, and the line in it.
func (p place) String() string {
	for frames := runtime.CallersFrames(p[:]); ; {
		f, more := frames.Next()
		if !strings.Contains(f.Function, "/standin/sync.(*") &&
			!strings.HasSuffix(f.Function, "/standin/sync.here") {
			return fmt.Sprintf("%s (%s:%d)", path.Base(f.Function), path.Base(f.File), f.Line)
		}
		if !more {
			return "somewhere"
		}
	}
}
