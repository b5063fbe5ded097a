package store

import (
	"context"
	"errors"

	"6.824/raft/rsm/clerk"
)

// Clerk is the course's client of a key/value store: its methods block until they succeed.
// If its network is closed, they return void results, and the clerk logs that once.
type Clerk struct{ Client Client }

// Get returns the value of a key, or "" if the key does not exist.
func (ck Clerk) Get(key string) string {
	value, _, err := ck.Client.Get(untilDone(), key)
	if !errors.Is(err, ErrNotFound) {
		ck.logError("Get", key, err)
	}
	return value
}

// Put sets the value of a key.
func (ck Clerk) Put(key, value string) {
	_, err := ck.Client.Put(untilDone(), key, value)
	ck.logError("Put", key, err)
}

// Append appends to the value of a key.
func (ck Clerk) Append(key, value string) {
	_, err := ck.Client.Append(untilDone(), key, value)
	ck.logError("Append", key, err)
}

// logError logs the errors that the course's API can't return: the key or value was too large, the
// network was closed, or the session expired and nobody knows whether the write was executed.
func (ck Clerk) logError(operation, key string, err error) {
	if err != nil { // Log's arguments cost an allocation
		ck.Client.errorLog.Log(err, "operation failed", "operation", operation, "key", key)
	}
}

// untilDone returns the context of an operation that has no deadline, and can't return an error.
func untilDone() context.Context { return clerk.WithRetryUntilRepaired(context.Background()) }
