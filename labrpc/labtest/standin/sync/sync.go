// Package sync, for adapters, replaces the standard library's in code of the course that lab run
// -code tests. Many students hold a lock while sending on applyCh, sleeping or calling a peer. In
// real time that is slow. In a simulation it would never end, because virtual time stands still
// while a goroutine waits for a lock of the standard library. With the locks of this package, time
// goes on.
//
// Goroutines get a lock in the order in which they asked for it.
package sync

import (
	"slices"
	"sync"

	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/stall"
)

// What virtual time can wait for anyway.
type (
	Cond      = sync.Cond
	Locker    = sync.Locker
	Map       = sync.Map
	Once      = sync.Once
	Pool      = sync.Pool
	WaitGroup = sync.WaitGroup
)

// NewCond is sync.NewCond.
func NewCond(l Locker) *Cond { return sync.NewCond(l) }

// OnceFunc is sync.OnceFunc.
func OnceFunc(f func()) func() {
	once := OnceValue(func() bool { f(); return true })
	return func() { once() }
}

// OnceValue is sync.OnceValue.
func OnceValue[T any](f func() T) func() T {
	once := OnceValues(func() (T, bool) { return f(), true })
	return func() T { v, _ := once(); return v }
}

// OnceValues is sync.OnceValues.
func OnceValues[T, U any](f func() (T, U)) func() (T, U) {
	var mu Mutex // see DurableOnce
	once := sync.OnceValues(f)
	return func() (T, U) {
		mu.Lock()
		defer mu.Unlock()
		return once()
	}
}

// A DurableOnce replaces Once where goroutines stall: virtual time goes on while one waits in Do.
type DurableOnce struct {
	mu   Mutex
	once Once
}

// Do is that of sync.Once.
func (o *DurableOnce) Do(f func()) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.once.Do(f)
}

// A Mutex is a lock.
type Mutex struct{ rw RWMutex }

// Lock locks m.
func (m *Mutex) Lock() { m.rw.Lock() }

// TryLock locks m if that is possible at once, and reports whether it did.
func (m *Mutex) TryLock() bool { return m.rw.TryLock() }

// Unlock unlocks m.
func (m *Mutex) Unlock() { m.rw.Unlock() }

// A RWMutex is a lock for one writer or any number of readers.
type RWMutex struct {
	mu      sync.Mutex      // never held while blocking
	readers int             // that hold the lock
	writing bool            // a writer holds it
	holder  place           // where the last of them took it
	takers  []*stalls.Owner // of all who have taken it since it was last free
	told    bool            // that it has been held for long
	waiting []waiter
	spin    spin
	owners  stall.Lock

	free freeLock // if that is used, the other fields are not
}

// A waiter wants the lock, and gets it when its turn is closed.
type waiter struct {
	writer bool
	at     place
	owner  *stalls.Owner // of its goroutine; may be nil
	turn   chan struct{}
}

// Lock locks m for writing.
func (m *RWMutex) Lock() { m.lock(true) }

// RLock locks m for reading.
func (m *RWMutex) RLock() { m.lock(false) }

func (m *RWMutex) lock(writer bool) {
	if m.free.used() {
		m.free.lock(writer)
		return
	}
	m.spin.lock()
	w := waiter{writer: writer, at: here(), owner: stalls.Current()}
	m.mu.Lock()
	if m.take(w) {
		m.mu.Unlock()
		m.owners.Taken()
		return
	}
	w.turn = make(chan struct{})
	defer m.keepAheadRunning(w)()
	m.waiting = append(m.waiting, w)
	m.mu.Unlock()
	m.owners.Wanted()
	m.wait(w)
	m.owners.Taken()
}

// keepAheadRunning keeps the other processes that hold m or wait for it from being stopped after a
// crash, until done is called. m.mu is held.
func (m *RWMutex) keepAheadRunning(w waiter) (done func()) {
	var all []func()
	keep := func(ahead *stalls.Owner) {
		if ahead != nil && ahead != w.owner {
			all = append(all, ahead.KeepRunning())
		}
	}
	for _, taker := range m.takers {
		keep(taker)
	}
	for _, ahead := range m.waiting {
		keep(ahead.owner)
	}
	return func() {
		for _, done := range all {
			done()
		}
	}
}

// TryLock locks m for writing if that is possible at once, and reports whether it did.
func (m *RWMutex) TryLock() bool { return m.try(true) }

// TryRLock locks m for reading if that is possible at once, and reports whether it did.
func (m *RWMutex) TryRLock() bool { return m.try(false) }

func (m *RWMutex) try(writer bool) bool {
	if m.free.used() {
		return m.free.try(writer)
	}
	m.spin.lock()
	w := waiter{writer: writer, at: here(), owner: stalls.Current()}
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.take(w) {
		return false
	}
	m.owners.Taken()
	return true
}

// take takes the lock if it is free and nobody waits for it. m.mu is held.
func (m *RWMutex) take(w waiter) bool { return len(m.waiting) == 0 && m.grant(w) }

// grant takes the lock if it is free. m.mu is held.
func (m *RWMutex) grant(w waiter) bool {
	if m.writing || (w.writer && m.readers > 0) {
		return false
	}
	m.holder, m.told = w.at, false
	if m.readers == 0 {
		m.takers = m.takers[:0]
	}
	if !slices.Contains(m.takers, w.owner) {
		m.takers = append(m.takers, w.owner)
	}
	if w.writer {
		m.writing = true
	} else {
		m.readers++
	}
	return true
}

// Unlock ends the writing.
func (m *RWMutex) Unlock() {
	if m.free.used() {
		m.free.Unlock()
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.writing {
		panic("sync: unlock of unlocked mutex")
	}
	m.writing = false
	m.owners.Released()
	m.next()
}

// RUnlock ends a reading.
func (m *RWMutex) RUnlock() {
	if m.free.used() {
		m.free.RUnlock()
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.readers == 0 {
		panic("sync: RUnlock of unlocked RWMutex")
	}
	m.readers--
	m.owners.Released()
	m.next()
}

// next passes the lock on. m.mu is held.
func (m *RWMutex) next() {
	for len(m.waiting) > 0 && m.grant(m.waiting[0]) {
		close(m.waiting[0].turn)
		m.waiting = m.waiting[1:]
	}
}

// RLocker returns a Locker that locks m for reading.
func (m *RWMutex) RLocker() Locker { return (*reading)(m) }

type reading RWMutex

func (r *reading) Lock()   { (*RWMutex)(r).RLock() }
func (r *reading) Unlock() { (*RWMutex)(r).RUnlock() }
