package shardkv

import (
	"errors"

	"6.824/kvraft/store"
	"6.824/raft/rsm/clerk"
	"6.824/shardctrler"
)

// Err is the outcome of an operation, as a server reports it.
type Err = store.Err

// The course's outcomes.
const (
	OK                 = store.OK
	ErrNoKey           = store.NoKey
	ErrWrongGroup  Err = "ErrWrongGroup"
	ErrWrongLeader Err = "ErrWrongLeader"

	errNotYet  Err = "ErrNotYet" // ask this group again: usually, the shard is still arriving
	errExpired Err = "ErrExpired"
	errDropped Err = "ErrDropped"
)

// The errors of a Client, for errors.Is. All clients in this module share them, except for
// ErrNoPrefix.
var (
	ErrNotFound     = store.ErrNotFound
	ErrVersion      = store.ErrVersion
	ErrTooLarge     = store.ErrTooLarge
	ErrMaybe        = clerk.ErrMaybe
	ErrNoServers    = clerk.ErrNoServers
	ErrWrongCluster = clerk.ErrWrongCluster
	// ErrNoPrefix means that a scan has no prefix: it would span all shards, which belong to many
	// groups.
	ErrNoPrefix = errors.New("shardkv: a scan needs a prefix")
)

const nShards = shardctrler.NShards

// key2shard returns the shard of a key.
func key2shard(key string) int {
	if key == "" {
		return 0
	}
	return int(key[0]) % nShards
}
