package kvraft

import (
	"sync/atomic"
	"time"

	"6.5840/kvsrv1/rpc"
	kvtest "6.5840/kvtest1"
	tester "6.5840/tester1"
)

// Clerk is the client. Its methods return when a leader has answered, however long that takes.
type Clerk struct {
	clnt    *tester.Clnt
	servers []string
	leader  atomic.Int32 // the server to ask first
}

// MakeClerk returns a clerk that calls the servers through clnt.
func MakeClerk(clnt *tester.Clnt, servers []string) kvtest.IKVClerk {
	return &Clerk{clnt: clnt, servers: servers}
}

// Get returns the value and version of a key, or ErrNoKey.
func (ck *Clerk) Get(key string) (string, rpc.Tversion, rpc.Err) {
	args := rpc.GetArgs{Key: key}
	for try := 1; ; try++ {
		var reply rpc.GetReply
		if ck.call("KVServer.Get", &args, &reply) && reply.Err != rpc.ErrWrongLeader {
			return reply.Value, reply.Version, reply.Err
		}
		ck.next(try)
	}
}

// Put sets the value of a key if the key has the version; version 0 creates it. Otherwise it
// returns ErrVersion, or ErrNoKey if there is no such key. It returns ErrMaybe if the put may or
// may not have been executed: see the clerk of package kvsrv.
func (ck *Clerk) Put(key, value string, version rpc.Tversion) rpc.Err {
	args := rpc.PutArgs{Key: key, Value: value, Version: version}
	maybe := false // an earlier request may have been executed
	for try := 1; ; try++ {
		var reply rpc.PutReply
		switch answered := ck.call("KVServer.Put", &args, &reply); {
		case !answered || reply.Err == rpc.ErrMaybe:
			maybe = true
		case reply.Err == rpc.ErrVersion && maybe:
			return rpc.ErrMaybe
		case reply.Err != rpc.ErrWrongLeader:
			return reply.Err
		}
		ck.next(try)
	}
}

func (ck *Clerk) call(method string, args, reply any) bool {
	return ck.clnt.Call(ck.servers[ck.leader.Load()], method, args, reply)
}

// next moves on to the next server. After each round it pauses, so that the servers can elect a
// leader.
func (ck *Clerk) next(try int) {
	ck.leader.Store((ck.leader.Load() + 1) % int32(len(ck.servers)))
	if try%len(ck.servers) == 0 {
		time.Sleep(20 * time.Millisecond)
	}
}

// Leader returns the index of the server that the clerk asks first: after a Get or Put, the one
// that has answered. The course's tests of 2026 call it.
func (ck *Clerk) Leader() int { return int(ck.leader.Load()) }
