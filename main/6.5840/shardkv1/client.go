package shardkv

import (
	"slices"
	"sync"
	"time"

	"6.5840/kvsrv1/rpc"
	kvtest "6.5840/kvtest1"
	"6.5840/shardkv1/shardcfg"
	"6.5840/shardkv1/shardctrler"
	"6.5840/shardkv1/shardgrp"
	tester "6.5840/tester1"
)

// pause is the time between two attempts while no group serves a shard.
const pause = 10 * time.Millisecond

// A Clerk is a client of the store. It is safe for concurrent use.
type Clerk struct {
	clnt *tester.Clnt
	sck  *shardctrler.ShardCtrler

	mu     sync.Mutex
	groups [shardcfg.NShards]*group // where each shard was found last; may be nil
}

// A group is a connection to one.
type group struct {
	servers []string
	*shardgrp.Clerk
}

// MakeClerk returns a client of the store with this controller.
func MakeClerk(clnt *tester.Clnt, sck *shardctrler.ShardCtrler) kvtest.IKVClerk {
	return &Clerk{clnt: clnt, sck: sck}
}

// Get returns the value and version of a key. The error is OK or ErrNoKey.
func (ck *Clerk) Get(key string) (value string, version rpc.Tversion, err rpc.Err) {
	ck.ask(key, func(g *shardgrp.Clerk) (done bool) {
		value, version, err = g.Get(key)
		return err != rpc.ErrWrongGroup && err != rpc.ErrWrongLeader
	})
	return value, version, err
}

// Put writes a key that has the version, 0 for one that does not exist. The error is ErrMaybe if
// the key has another version now, and the reason may be this very Put: a reply was lost, and the
// request was repeated, perhaps at another group.
func (ck *Clerk) Put(key string, value string, version rpc.Tversion) (err rpc.Err) {
	maybe := false
	ck.ask(key, func(g *shardgrp.Clerk) (done bool) {
		switch err = g.Put(key, value, version); err {
		case rpc.ErrMaybe:
			maybe = true
			return false
		case rpc.ErrWrongGroup, rpc.ErrWrongLeader:
			return false
		}
		return true
	})
	if maybe && err == rpc.ErrVersion {
		return rpc.ErrMaybe
	}
	return err
}

// ask calls f with the group that serves a key until it is done.
func (ck *Clerk) ask(key string, f func(*shardgrp.Clerk) (done bool)) {
	shard := shardcfg.Key2Shard(key)
	if g := ck.known(shard); g != nil && f(g.Clerk) {
		return
	}
	for ; ; time.Sleep(pause) {
		for _, servers := range ck.sck.Owners(shard) {
			if f(ck.connect(shard, servers).Clerk) {
				return
			}
		}
	}
}

// known returns the group where a shard was found last, nil if there is none.
func (ck *Clerk) known(shard shardcfg.Tshid) *group {
	ck.mu.Lock()
	defer ck.mu.Unlock()
	return ck.groups[shard]
}

// connect returns a connection to the group with these servers, which is asked for a shard.
func (ck *Clerk) connect(shard shardcfg.Tshid, servers []string) *group {
	ck.mu.Lock()
	defer ck.mu.Unlock()
	for _, g := range ck.groups {
		if g != nil && slices.Equal(g.servers, servers) {
			ck.groups[shard] = g
			return g
		}
	}
	ck.groups[shard] = &group{servers, shardgrp.MakeClerk(ck.clnt, servers)}
	return ck.groups[shard]
}

// GetClerk returns the clerk's connection to a group of the current configuration, and whether it
// has one. The course's tests of 2026 call it.
func (ck *Clerk) GetClerk(gid tester.Tgid) (*shardgrp.Clerk, bool) {
	servers := ck.sck.Query().Groups[gid]
	for shard := range shardcfg.Tshid(shardcfg.NShards) {
		if g := ck.known(shard); g != nil && slices.Equal(g.servers, servers) {
			return g.Clerk, true
		}
	}
	return nil, false
}
