// Package sync replaces the standard package sync in the code that "lab run -code" tests. This
// package is not a stable API.
//
// Many students hold a lock while they send on a channel, sleep or call a peer. In real time that
// is merely slow. In a simulation it would hang, because virtual time stands still while a
// goroutine waits for a standard mutex. The locks of this package let virtual time advance, and
// are granted in the order in which they were requested.
package sync

import "sync"

// Aliases for the standard types that this package does not replace. [DurableOnce] is an
// alternative to Once that lets virtual time advance.
type (
	Cond      = sync.Cond
	Locker    = sync.Locker
	Map       = sync.Map
	Once      = sync.Once
	Pool      = sync.Pool
	WaitGroup = sync.WaitGroup
)

// NewCond returns a new condition variable that uses the lock l.
func NewCond(l Locker) *Cond { return sync.NewCond(l) }
