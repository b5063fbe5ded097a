package shardkv_test

import (
	"fmt"
	"log/slog"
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

// The course asks for none of this, so the scenarios are not in package shardtest.
func init() {
	const byHand = "it replaces disks or addresses, and only its own script can repair them"
	suite.Add(labtest.Scenario{Name: "TestWrongAddress", Run: wrongAddress,
		NoAddedFaults: byHand,
		Doc:           "a group joins with the address of another, which is then corrected"})
	suite.Add(labtest.Scenario{Name: "TestWipedFirstGroup", Seeds: 2,
		Run:           func(w *sim.World) { wipedFirstGroup(w, true) },
		NoAddedFaults: byHand,
		Doc: "the first group starts with Join and without its disks, and " +
			"gets them back"})
	suite.Add(labtest.Scenario{Name: "TestFirstGroupWipedLater", Seeds: 2,
		Run:           func(w *sim.World) { wipedFirstGroup(w, false) },
		NoAddedFaults: byHand,
		Doc:           "it does so without Join, after shards have moved away and back"})
}

func TestWrongAddress(t *testing.T)         { suite.Test(t) }
func TestWipedFirstGroup(t *testing.T)      { suite.Test(t) }
func TestFirstGroupWipedLater(t *testing.T) { suite.Test(t) }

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

// The first group begins with all shards, so without its disks it would serve them, and hand them
// over, as empty. Raft's setting Join prevents that. Without it, the group warns, and hands over
// nothing if shards have moved before.
func wipedFirstGroup(w *sim.World, join bool) {
	versiontest.StartSingle(w, tester.ServerName(tester.GRP0, 0), kvsrv.StartKVServer)
	disks := map[tester.Tgid]*tester.Persister{1: {}, 2: {}}
	founded := false
	var log strings.Builder // of group 1
	logger := slog.New(slog.NewTextHandler(&log, nil))
	var groups []*rsmtest.Replicas
	for gid := tester.Tgid(1); gid <= 2; gid++ {
		g := rsmtest.NewReplicas(w, fmt.Sprint("g", gid), 2, func(p rsmtest.Peer) rsmtest.Server {
			return versiontest.Serve(p, shardgrp.StartServerShardGrp(p.Ends, gid, 0, disks[gid],
				-1, func(c *shardgrp.Config) {
					p.Simulated(&c.Config)
					c.Raft.Join = founded && join
					if gid == 1 {
						c.Logger = logger
					}
				}))
		})
		g.Founders = 1
		g.Start(0)
		groups = append(groups, g)
	}
	connect := func(client string) *tester.Clnt {
		return tester.NewClnt(func(to string) *labrpc.ClientEnd { return w.Dial(client, to) })
	}
	sck, config := shardctrler.MakeShardCtrler(connect("client")), shardcfg.MakeShardConfig()
	config.JoinBalance(map[tester.Tgid][]string{1: {"g1/0"}})
	sck.InitConfig(config)
	ck, keys := shardkv.MakeClerk(connect("client"), sck), strings.Split("abcdefghijkl", "")
	for _, key := range keys {
		require.EqualValues(w, rpc.OK, ck.Put(key, "v", 0))
	}
	if !join {
		config.JoinBalance(map[tester.Tgid][]string{2: {"g2/0"}})
		sck.ChangeConfigTo(config)
		config.LeaveBalance([]tester.Tgid{2})
		sck.ChangeConfigTo(config)
	}
	swap := func(disk *tester.Persister) (old *tester.Persister) {
		groups[0].Crash()
		old, disks[1], founded = disks[1].Copy(), disk, true
		groups[0].Start(0)
		return old
	}
	intact := swap(&tester.Persister{})
	config.JoinBalance(map[tester.Tgid][]string{2: {"g2/0"}})
	changed := w.Go("client/1", func(*sim.Actor) {
		shardctrler.MakeShardCtrler(connect("client/1")).ChangeConfigTo(config)
	})
	require.False(w, w.Eventually(5*time.Second, changed), "empty shards were handed over")
	swap(intact)
	require.True(w, w.Eventually(time.Minute, changed))
	want := 2 // at the first start, and at the one without disks
	if join {
		want = 1
	}
	require.Equal(w, want, strings.Count(log.String(), "begins with empty shards"))
	require.Equal(w, !join, strings.Contains(log.String(), "has lost its disks"))
	for _, key := range keys {
		value, _, _ := ck.Get(key)
		require.Equal(w, "v", value, key)
	}
}
