// Package lock is a lock that the clients of a key/value store share, from the course's lab
// kvsrv1. It needs nothing but puts that name the version that they replace, so it works on any
// store with an IKVClerk: on one server, on a replicated store, on a sharded one.
//
// There is no lease. If a client dies while it holds the lock, or while it acquires it, the lock
// may stay taken for ever.
package lock

import (
	"time"

	"6.5840/kvsrv1/rpc"
	kvtest "6.5840/kvtest1"
)

// Lock is one client's handle on a lock. It must not be used concurrently.
type Lock struct {
	ck    kvtest.IKVClerk
	name  string // the key whose value is the holder, or "" if the lock is free
	owner string // this handle's name
}

// MakeLock returns a handle on the lock called name. The owner's name must be unique; by default
// it is random.
func MakeLock(ck kvtest.IKVClerk, name string, owner ...string) *Lock {
	l := &Lock{ck: ck, name: name}
	if len(owner) > 0 {
		l.owner = owner[0]
	} else {
		l.owner = kvtest.RandValue(20)
	}
	return l
}

// lookAgain is the interval at which Acquire checks whether the lock is free.
const lookAgain = 10 * time.Millisecond

// Acquire waits until this handle holds the lock.
//
// When a put returns ErrMaybe, the store knows whether it was executed: the next Get finds either
// this owner or somebody else. A copy of the put that is still on its way does no harm, since it
// names an old version.
func (l *Lock) Acquire() {
	for {
		switch holder, version, _ := l.ck.Get(l.name); holder {
		case "":
			if l.ck.Put(l.name, l.owner, version) == rpc.OK {
				return
			}
		case l.owner:
			return
		default:
			time.Sleep(lookAgain)
		}
	}
}

// Release frees the lock, if this handle holds it.
func (l *Lock) Release() {
	for {
		holder, version, _ := l.ck.Get(l.name)
		if holder != l.owner || l.ck.Put(l.name, "", version) == rpc.OK {
			return
		}
	}
}
