package store

import (
	"context"
	"errors"

	"6.824/raft/rsm/clerk"
)

// Clerk is the course's client of a key/value store: its methods block until they succeed. They
// panic if that can't happen: if a write is too large, or if its session has expired
// and nobody knows whether it was executed. See [clerk.Must].
type Clerk struct{ Client Client }

// Get returns the value of a key, or "" if the key does not exist.
func (ck Clerk) Get(key string) string {
	value, _, err := ck.Client.Get(clerk.WaitForDisks(context.Background()), key)
	if errors.Is(err, ErrTooLarge) { // no such key exists, so the result is right
		clerk.Complain(err, "operation failed", "operation", "Get")
	} else if !errors.Is(err, ErrNotFound) {
		clerk.Must(err, "Get")
	}
	return value
}

// Put sets the value of a key.
func (ck Clerk) Put(key, value string) {
	_, err := ck.Client.Put(clerk.WaitForDisks(context.Background()), key, value)
	clerk.Must(err, "Put")
}

// Append appends to the value of a key.
func (ck Clerk) Append(key, value string) {
	_, err := ck.Client.Append(clerk.WaitForDisks(context.Background()), key, value)
	clerk.Must(err, "Append")
}
