package sync

import (
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"6.824/labrpc/labtest/internal/race"
	"6.824/labrpc/labtest/internal/stalls"
)

// A raceLock implements [RWMutex] in runs that look for data races with the race detector.
//
// The internal mutex of the normal implementation adds happens-before edges, for example between
// two readers, and these would hide races. A raceLock is a standard RWMutex, so it adds only the
// edges that the code under test would have in production.
type raceLock struct {
	sync.RWMutex
	enabled atomic.Pointer[bool]         // cached result of isEnabled; nil before the first use
	holder  atomic.Pointer[stalls.Owner] // simulated process that last acquired the lock
}

// isEnabled reports whether the enclosing [RWMutex] must delegate to l. That is the case if the
// mutex was first used in a run that looks for data races. The answer never changes, so that Lock
// and Unlock always use the same implementation.
func (l *raceLock) isEnabled() bool {
	if !race.Enabled {
		return false
	}
	if l.enabled.Load() == nil {
		owner := stalls.Current()
		detectsRaces := owner != nil && owner.DetectsRaces
		l.enabled.CompareAndSwap(nil, &detectsRaces)
	}
	return *l.enabled.Load()
}

// lock acquires l by polling, because blocking on a standard mutex would stop virtual time.
func (l *raceLock) lock(mode lockMode) {
	start := time.Now()
	for !l.tryLock(mode) {
		l.backOff(time.Since(start))
	}
	l.holder.Store(stalls.Current())
}

// backOff sleeps for a random duration, whose bound grows with the time already waited.
func (l *raceLock) backOff(waited time.Duration) {
	const initialBound, growthDivisor = 200 * time.Microsecond, 8

	// A simulated crash may have stopped the process that holds the lock. Let that process run
	// during this sleep, so that it can release the lock. Do this only after a long wait, because
	// loading l.holder adds a happens-before edge.
	if waited > time.Second {
		if holder := l.holder.Load(); holder != nil && holder != stalls.Current() {
			release := holder.KeepRunning()
			defer release()
		}
	}
	time.Sleep(rand.N(initialBound + waited/growthDivisor))
}

// tryLock makes one attempt to acquire l, and reports whether it succeeded.
func (l *raceLock) tryLock(mode lockMode) bool {
	stalls.Jitter() // Occasionally pause, so that others run between two critical sections.
	if mode == writeMode {
		return l.TryLock()
	}
	return l.TryRLock()
}
