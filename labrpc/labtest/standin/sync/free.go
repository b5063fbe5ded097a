package sync

import (
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"6.824/labrpc/labtest/internal/race"
	"6.824/labrpc/labtest/internal/stalls"
)

// A freeLock does the work of a [RWMutex] in a run that looks for data races: see sim.FreeRun.
// It is the standard library's lock, so it orders no more goroutines than that does. Readers, for
// example, don't order each other.
type freeLock struct {
	sync.RWMutex
	chosen atomic.Pointer[bool]         // whether it is used; nil until a goroutine has asked
	holder atomic.Pointer[stalls.Owner] // of the goroutine that took it last
}

// used reports whether the lock was first asked for in such a run.
func (l *freeLock) used() bool {
	if !race.Enabled {
		return false
	}
	if l.chosen.Load() == nil {
		o := stalls.Current()
		l.chosen.CompareAndSwap(nil, new(o != nil && o.Free))
	}
	return *l.chosen.Load()
}

// lock polls, since virtual time would stand still during a call of Lock.
func (l *freeLock) lock(writer bool) {
	for began := time.Now(); !l.try(writer); {
		waited, done := time.Since(began), func() {}
		if waited > time.Second { // only now, since reading holder orders the goroutines
			if o := l.holder.Load(); o != nil && o != stalls.Current() {
				done = o.KeepRunning() // it may have crashed
			}
		}
		time.Sleep(rand.N(200*time.Microsecond + waited/8))
		done()
	}
	l.holder.Store(stalls.Current())
}

func (l *freeLock) try(writer bool) bool {
	stalls.Linger()
	if writer {
		return l.TryLock()
	}
	return l.TryRLock()
}
