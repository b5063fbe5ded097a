package kvraft

import (
	"6.824/kvraft/store"
	"6.824/raft/rsm/clerk"
)

// Err is the outcome of an operation, as a server reports it.
type Err = store.Err

// The course's outcomes.
const (
	OK                 = store.OK
	ErrNoKey           = store.NoKey
	ErrWrongLeader Err = "ErrWrongLeader"
)

// The errors of a Client, for errors.Is. All clients in this module share them.
var (
	ErrNotFound     = store.ErrNotFound
	ErrVersion      = store.ErrVersion
	ErrTooLarge     = store.ErrTooLarge
	ErrMaybe        = clerk.ErrMaybe
	ErrNoServers    = clerk.ErrNoServers
	ErrWrongCluster = clerk.ErrWrongCluster
)

// The maximum sizes of keys and values, in bytes.
const (
	MaxKey   = store.MaxKey
	MaxValue = store.MaxValue
)

// Pair is a key with its value and version.
type Pair = store.Pair
