package shardkv_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	kvsrv "6.5840/kvsrv1"
	"6.5840/kvsrv1/rpc"
	"6.5840/labrpc"
	shardkv "6.5840/shardkv1"
	"6.5840/shardkv1/shardcfg"
	"6.5840/shardkv1/shardctrler"
	"6.5840/shardkv1/shardgrp"
	tester "6.5840/tester1"
	"6.5840/versiontest"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// The course asks for none of this, so the scenario is not in package shardtest.
func init() {
	suite.Add(labtest.Scenario{Name: "TestWrongAddress", Run: wrongAddress,
		Doc: "a group joins with the address of another, which is then corrected"})
}

func TestWrongAddress(t *testing.T) { suite.Test(t) }

func wrongAddress(w *sim.World) {
	versiontest.StartSingle(w, tester.ServerName(tester.GRP0, 0), kvsrv.StartKVServer)
	for gid := tester.Tgid(1); gid <= 3; gid++ {
		rsmtest.NewReplicas(w, fmt.Sprint("g", gid), 1, func(p rsmtest.Peer) rsmtest.Server {
			return versiontest.Serve(p, shardgrp.StartServerShardGrp(p.Ends, gid, 0, p.Persister,
				-1, func(c *shardgrp.Config) {
					p.Simulated(&c.Config)
					c.Raft.MaxTransferBytes = 1000
				}))
		}).Start()
	}
	connect := func(client string) *tester.Clnt {
		return tester.NewClnt(func(to string) *labrpc.ClientEnd { return w.Dial(client, to) })
	}
	sck := shardctrler.MakeShardCtrler(connect("client"))
	first := shardcfg.MakeShardConfig()
	first.JoinBalance(map[tester.Tgid][]string{1: {"g1/0"}})
	sck.InitConfig(first)
	ck, keys := shardkv.MakeClerk(connect("client"), sck), strings.Split("abcdefghijkl", "")
	for _, key := range keys {
		require.EqualValues(w, rpc.OK, ck.Put(key, "v", 0))
	}
	require.EqualValues(w, "ErrTooLarge", ck.Put("a", strings.Repeat("x", 2000), 1))

	change := (*shardctrler.ShardCtrler).ChangeConfigTo
	correct := (*shardctrler.ShardCtrler).Correct
	join := func(admin string, how func(*shardctrler.ShardCtrler, *shardcfg.ShardConfig),
		servers ...string) (ended func() bool) {
		next := first.Copy()
		next.JoinBalance(map[tester.Tgid][]string{2: servers})
		return w.Go(admin, func(*sim.Actor) {
			how(shardctrler.MakeShardCtrler(connect(admin)), next)
		})
	}
	wrong := join("client/1", change, "g3/0")
	require.False(w, w.Eventually(2*time.Second, wrong), "group 3 has taken group 2's shards")
	rival := join("client/3", change, "g2/0")
	require.False(w, w.Eventually(2*time.Second, rival), "a rival has replaced the change")
	require.True(w, w.Eventually(time.Minute, join("client/2", correct, "g3/0", "g2/0")))
	require.True(w, w.Eventually(time.Minute, func() bool { return wrong() && rival() }))
	for _, key := range keys {
		value, _, _ := ck.Get(key)
		require.Equal(w, "v", value, key)
	}
}
