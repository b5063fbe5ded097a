// Package stored tests that the disks of each release's services open. To add a release to
// testdata, copy this file into it and run: go test -write DIR.
package stored

import (
	"flag"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	kvraft "6.5840/kvraft1"
	"6.5840/kvsrv1/rpc"
	"6.5840/labrpc"
	"6.5840/shardkv1/shardcfg"
	"6.5840/shardkv1/shardgrp"
	"6.5840/shardkv1/shardgrp/shardrpc"
	tester "6.5840/tester1"
	"6.824/raft"
)

var writeTo = flag.String("write", "", "write this release's disks to the folder `DIR`")

type server interface {
	Get(*rpc.GetArgs, *rpc.GetReply)
	Put(*rpc.PutArgs, *rpc.PutReply)
}

type service struct {
	sharded      bool
	maxRaftState int
}

var services = map[string]service{"kv-log": {false, -1}, "kv-snapshot": {false, 1},
	"group-log": {true, -1}, "group-snapshot": {true, 1}}

// run calls f with the only server of a service.
func (s service) run(t *testing.T, disk *raft.Persister, f func(*testing.T, server)) {
	synctest.Test(t, func(t *testing.T) {
		var parts []tester.IService
		if ends := []*labrpc.ClientEnd{nil}; s.sharded {
			parts = shardgrp.StartServerShardGrp(ends, shardcfg.Gid1, 0, disk, s.maxRaftState)
		} else {
			parts = kvraft.StartKVServer(ends, 0, 0, disk, s.maxRaftState)
		}
		for _, p := range parts {
			defer p.Kill()
		}
		time.Sleep(time.Second)
		f(t, parts[0].(server))
		synctest.Wait()
	})
}

func call[Args, Reply any](handler func(*Args, *Reply), args Args) (reply Reply) {
	handler(&args, &reply)
	return reply
}

// move takes the shard of a key from a group, and gives it back.
func move(t *testing.T, g *shardgrp.KVServer, key string) {
	i := shardcfg.Key2Shard(key)
	frozen := call(g.FreezeShard, shardrpc.FreezeShardArgs{Shard: i, Num: 2})
	call(g.DeleteShard, shardrpc.DeleteShardArgs{Shard: i, Num: 2})
	r := call(g.InstallShard, shardrpc.InstallShardArgs{Shard: i, Num: 3, State: frozen.State})
	require.EqualValues(t, rpc.OK, r.Err)
}

var keys = []string{"a", "b", "c"} // in three shards

// TestWrite writes test data. In a group, the shard of b has moved, and that of c is frozen.
func TestWrite(t *testing.T) {
	if *writeTo == "" {
		t.Skip("needs -write")
	}
	for name, s := range services {
		disk, path := raft.MakePersister(), filepath.Join(*writeTo, name)
		s.run(t, disk, func(t *testing.T, kv server) {
			for _, key := range keys {
				call(kv.Put, rpc.PutArgs{Key: key, Value: "值" + key})
				call(kv.Put, rpc.PutArgs{Key: key, Value: "wrong", Version: 7})
				require.Equal(t, "值"+key, call(kv.Get, rpc.GetArgs{Key: key}).Value)
			}
			if g, ok := kv.(*shardgrp.KVServer); ok {
				move(t, g, "b")
				i := shardcfg.Key2Shard("c")
				call(g.FreezeShard, shardrpc.FreezeShardArgs{Shard: i, Num: 2})
			}
		})
		require.NoError(t, os.WriteFile(path+".state", disk.ReadRaftState(), 0o644))
		require.NoError(t, os.WriteFile(path+".snapshot", disk.ReadSnapshot(), 0o644))
	}
}

func TestDisksOfReleasesOpen(t *testing.T) {
	for _, release := range []string{"4ec09759", "184a5fc5", "08ad94e6", "fe66a795", "5710c6de"} {
		t.Run(release, func(t *testing.T) { openDisks(t, filepath.Join("testdata", release)) })
	}
}

func openDisks(t *testing.T, dir string) {
	for name, s := range services {
		state, err := os.ReadFile(filepath.Join(dir, name+".state"))
		require.NoError(t, err)
		snapshot, err := os.ReadFile(filepath.Join(dir, name+".snapshot"))
		require.NoError(t, err)
		disk := raft.MakePersister()
		disk.Save(state, snapshot)
		for version := rpc.Tversion(1); version <= 2; version++ {
			s.run(t, disk, func(t *testing.T, kv server) {
				if g, ok := kv.(*shardgrp.KVServer); ok && version == 1 {
					frozen := call(kv.Get, rpc.GetArgs{Key: "c"})
					require.EqualValues(t, rpc.ErrWrongGroup, frozen.Err, name)
					move(t, g, "c")
				}
				for _, key := range keys {
					require.Equal(t, rpc.GetReply{Value: "值" + key, Version: version, Err: rpc.OK},
						call(kv.Get, rpc.GetArgs{Key: key}), name)
					call(kv.Put, rpc.PutArgs{Key: key, Value: "值" + key, Version: version})
				}
			})
		}
	}
}
