package sync

import (
	"slices"
	"sync"

	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/stall"
)

// A Mutex replaces [sync.Mutex]. Virtual time can advance while a goroutine waits for it.
type Mutex struct{ rw RWMutex }

// Lock locks m.
func (m *Mutex) Lock() { m.rw.Lock() }

// TryLock locks m if it can do so without waiting, and reports whether it did.
func (m *Mutex) TryLock() bool { return m.rw.TryLock() }

// Unlock unlocks m.
func (m *Mutex) Unlock() { m.rw.Unlock() }

// A RWMutex replaces [sync.RWMutex]. A waiting goroutine blocks on a channel, because blocking on
// a standard mutex would stop virtual time. The lock is granted in FIFO order.
type RWMutex struct {
	mu            sync.Mutex      // guards this group of fields; never held while blocking
	readers       int             // number of readers that hold the lock
	hasWriter     bool            // whether a writer holds the lock
	holderSite    callSite        // where the lock was most recently acquired
	holders       []*stalls.Owner // processes that have acquired the lock since it was last free
	reportedStuck bool            // whether a long wait for the current holder was reported
	queue         []request       // waiting goroutines, oldest first

	spin    spinDetector // detects loops that take the lock repeatedly without blocking
	tracker stall.Lock   // reports holders and waiters to the deadlock detection

	// In runs that look for data races, raceLock does all the work and the other fields are
	// unused.
	raceLock raceLock
}

// A lockMode says whether a lock is requested for reading or for writing.
type lockMode int

const (
	readMode lockMode = iota
	writeMode
)

// A request is one goroutine's attempt to acquire a lock.
type request struct {
	mode    lockMode
	site    callSite
	owner   *stalls.Owner // simulated process or client that runs the goroutine; may be nil
	granted chan struct{} // closed when a queued request acquires the lock
}

// Lock locks m for writing.
func (m *RWMutex) Lock() { m.lock(writeMode) }

// RLock locks m for reading.
func (m *RWMutex) RLock() { m.lock(readMode) }

// lock blocks until it has acquired m in the given mode.
func (m *RWMutex) lock(mode lockMode) {
	if m.raceLock.isEnabled() {
		m.raceLock.lock(mode)
		return
	}
	m.spin.sleepIfSpinning()
	req := request{mode: mode, site: currentCallSite(), owner: stalls.Current()}

	m.mu.Lock()
	if len(m.queue) == 0 && m.isAvailable(mode) {
		m.grant(req)
		m.mu.Unlock()
		m.tracker.Taken()
		return
	}
	req.granted = make(chan struct{})
	release := m.keepBlockersRunning(req)
	defer release()
	m.queue = append(m.queue, req)
	m.mu.Unlock()

	m.tracker.Wanted()
	m.awaitGrant(req)
	m.tracker.Taken()
}

// keepBlockersRunning ensures that req can eventually be granted. A simulated crash normally stops
// the goroutines of a process. But a package-level lock is shared by all simulated processes, so a
// crashed holder would block the others forever. keepBlockersRunning therefore exempts the other
// processes that hold m or wait for m from being stopped. Calling release ends the exemption. The
// caller must hold m.mu.
func (m *RWMutex) keepBlockersRunning(req request) (release func()) {
	var releases []func()
	keepRunning := func(blocker *stalls.Owner) {
		if blocker != nil && blocker != req.owner {
			releases = append(releases, blocker.KeepRunning())
		}
	}
	for _, holder := range m.holders {
		keepRunning(holder)
	}
	for _, earlier := range m.queue {
		keepRunning(earlier.owner)
	}
	return func() {
		for _, release := range releases {
			release()
		}
	}
}

// TryLock locks m for writing if it can do so without waiting, and reports whether it did.
func (m *RWMutex) TryLock() bool { return m.tryLock(writeMode) }

// TryRLock locks m for reading if it can do so without waiting, and reports whether it did.
func (m *RWMutex) TryRLock() bool { return m.tryLock(readMode) }

// tryLock acquires m in the given mode if it is available and no goroutine is queued.
func (m *RWMutex) tryLock(mode lockMode) bool {
	if m.raceLock.isEnabled() {
		return m.raceLock.tryLock(mode)
	}
	m.spin.sleepIfSpinning()
	req := request{mode: mode, site: currentCallSite(), owner: stalls.Current()}

	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.queue) > 0 || !m.isAvailable(mode) {
		return false
	}
	m.grant(req)
	m.tracker.Taken()
	return true
}

// isAvailable reports whether mode is compatible with the current holders of m. The caller must
// hold m.mu.
func (m *RWMutex) isAvailable(mode lockMode) bool {
	return !m.hasWriter && (mode == readMode || m.readers == 0)
}

// grant gives the lock, which must be available, to req. The caller must hold m.mu.
func (m *RWMutex) grant(req request) {
	m.holderSite = req.site
	m.reportedStuck = false
	if m.readers == 0 {
		m.holders = m.holders[:0]
	}
	if !slices.Contains(m.holders, req.owner) {
		m.holders = append(m.holders, req.owner)
	}
	if req.mode == writeMode {
		m.hasWriter = true
	} else {
		m.readers++
	}
}

// Unlock unlocks m for writing. It panics if m is not locked for writing.
func (m *RWMutex) Unlock() {
	if m.raceLock.isEnabled() {
		m.raceLock.Unlock()
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.hasWriter {
		panic("sync: unlock of unlocked mutex")
	}
	m.hasWriter = false
	m.tracker.Released()
	m.wakeWaiters()
}

// RUnlock undoes one call of RLock. It panics if m is not locked for reading.
func (m *RWMutex) RUnlock() {
	if m.raceLock.isEnabled() {
		m.raceLock.RUnlock()
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.readers == 0 {
		panic("sync: RUnlock of unlocked RWMutex")
	}
	m.readers--
	m.tracker.Released()
	m.wakeWaiters()
}

// wakeWaiters grants the lock to as many requests at the head of the queue as possible. The caller
// must hold m.mu.
func (m *RWMutex) wakeWaiters() {
	for len(m.queue) > 0 && m.isAvailable(m.queue[0].mode) {
		req := m.queue[0]
		m.grant(req)
		close(req.granted)
		m.queue = m.queue[1:]
	}
}

// RLocker returns a Locker that locks m for reading.
func (m *RWMutex) RLocker() Locker { return (*readLocker)(m) }

// A readLocker is a view of a RWMutex whose Lock and Unlock call RLock and RUnlock.
type readLocker RWMutex

func (r *readLocker) Lock() { (*RWMutex)(r).RLock() }

func (r *readLocker) Unlock() { (*RWMutex)(r).RUnlock() }
