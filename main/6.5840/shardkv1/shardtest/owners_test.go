package shardtest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.5840/kvsrv1/rpc"
	"6.5840/shardkv1/shardcfg"
	"6.5840/shardkv1/shardgrp/shardrpc"
	"6.5840/versiontest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// A Hoarder serves a shard even after it has confirmed its deletion.
type Hoarder struct{}

func (*Hoarder) Get(_ *rpc.GetArgs, reply *rpc.GetReply) { reply.Err, reply.Version = rpc.OK, 1 }
func (*Hoarder) Pull(*rpc.GetArgs, *rpc.GetReply)        {}

func (*Hoarder) DeleteShard(_ *shardrpc.DeleteShardArgs, reply *shardrpc.DeleteShardReply) {
	reply.Err = rpc.OK
}

// hoard runs a script with a Hoarder as group 1. call sends it a request about one key.
func hoard(t *testing.T, script func(st *Store, call func(method string))) *sim.Outcome {
	config := sim.Config{Seed: 1, Limit: time.Hour, Patience: time.Minute}
	return sim.Run(t, config, func(w *sim.World) {
		st := &Store{Clients: &versiontest.Clients{World: w}, owners: watchOwners(w),
			groups: []*rsmtest.Replicas{nil, {Servers: []string{"g1/0"}}}}
		w.AddMachine("g1/0", func(p *sim.Process) func() {
			p.Serve(&Hoarder{})
			return nil
		}).Start()
		script(st, func(method string) {
			var args, reply any = &rpc.GetArgs{Key: "k"}, &rpc.GetReply{}
			if method == "DeleteShard" {
				args = &shardrpc.DeleteShardArgs{Shard: shardcfg.Key2Shard("k"), Num: 2}
				reply = &shardrpc.DeleteShardReply{}
			}
			w.Dial("client/0", "g1/0").Call("Hoarder."+method, args, reply)
		})
	})
}

func TestOwnersAreCheckedUnderAnyServiceName(t *testing.T) {
	found := false
	o := hoard(t, func(st *Store, call func(string)) {
		call("Get")
		found = st.finds(1, "k")
		call("DeleteShard")
		call("Get")
	})
	require.True(t, found, "the probe has not reached the group")
	require.NotNil(t, o.Violation)
	require.Equal(t, "one group serves a shard", o.Violation.Check)
}

func TestOwnersSayWhatTheyCannotRead(t *testing.T) {
	o := hoard(t, func(_ *Store, call func(string)) {
		call("DeleteShard")
		call("Pull") // which may bring the shard back
		call("Get")
	})
	require.Nil(t, o.Violation)
	require.EqualValues(t, 1, o.Counters[contract.Unread+"the groups' RPC Hoarder.Pull"+knownRPCs])
}
