// Package tinylock, for study, is a lock on a key/value store as a student writes it: the key
// holds the word "free" or the name of a client. The folder mutants has the mistakes that students
// make, as patches, to show that the suite locktest finds them. This package is not a stable API.
package tinylock

import (
	"time"

	"6.5840/kvsrv1/rpc"
	kvtest "6.5840/kvtest1"
)

// Lock is a client's handle on a lock.
type Lock struct {
	ck  kvtest.IKVClerk
	key string
	id  string
}

// MakeLock makes a handle. The id must be unique.
func MakeLock(ck kvtest.IKVClerk, name, id string) *Lock { return &Lock{ck, "lock/" + name, id} }

// Acquire takes the lock.
func (lk *Lock) Acquire() {
	for {
		value, version, err := lk.ck.Get(lk.key)
		if value == lk.id {
			return
		}
		if err == rpc.ErrNoKey || value == "free" {
			err := lk.ck.Put(lk.key, lk.id, version)
			if err == rpc.OK {
				return
			}
			continue
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// Release frees the lock.
func (lk *Lock) Release() {
	value, version, _ := lk.ck.Get(lk.key)
	for value == lk.id {
		lk.ck.Put(lk.key, "free", version)
		value, version, _ = lk.ck.Get(lk.key)
	}
}
