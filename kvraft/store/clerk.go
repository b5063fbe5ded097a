package store

import (
	"context"
	"errors"
	"fmt"

	"6.824/raft/rsm/clerk"
)

// Clerk is the course's client of a key/value store: its methods return only if they have
// succeeded. They panic if a write is refused or in doubt, or if there are no servers. Once the
// network is closed, they never return: see [clerk.Abort].
type Clerk struct{ Client Client }

// Get returns the value of a key, or "" if the key does not exist.
func (ck Clerk) Get(key string) string {
	value, _, err := ck.Client.Get(untilDone(), key)
	if absent := errors.Is(err, ErrNotFound) || len(key) > MaxKey; !absent {
		mustSucceed("Get", key, err)
	}
	return value
}

// Put sets the value of a key.
func (ck Clerk) Put(key, value string) {
	_, err := ck.Client.Put(untilDone(), key, value)
	mustSucceed("Put", key, err)
}

// Append appends to the value of a key.
func (ck Clerk) Append(key, value string) {
	_, err := ck.Client.Append(untilDone(), key, value)
	mustSucceed("Append", key, err)
}

// mustSucceed returns only if err is nil.
func mustSucceed(operation, key string, err error) {
	if err != nil {
		clerk.Abort(fmt.Errorf("the clerk's %s of key %.100q: %w", operation, key, err))
	}
}

// untilDone returns the context of an operation that has no deadline, and can't return an error.
func untilDone() context.Context { return clerk.WithRetryUntilRepaired(context.Background()) }
