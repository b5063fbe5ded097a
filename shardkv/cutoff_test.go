package shardkv_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
	"6.824/raft/rsm/rsmtest"
	"6.824/shardkv"
)

func init() {
	suite.Add(labtest.Scenario{Name: "TestLeaderCutOff", Run: leaderCutOff, Seeds: 2,
		NoAddedFaults: "its servers have no disks",
		Doc: "a leader that alone can't reach the controller or another " +
			"group steps aside"})
}

func TestLeaderCutOff(t *testing.T) { suite.Test(t) }

func leaderCutOff(w *sim.World) {
	s := newSite(w, "")
	g := rsmtest.NewReplicas(w, "g4", 3, func(p rsmtest.Peer) rsmtest.Server {
		kv := shardkv.StartServer(p.Ends, p.Me, raft.MakePersister(), -1, 4,
			[]*labrpc.ClientEnd{p.Dial("ctrler/0")}, p.Dial,
			func(c *shardkv.Config) { p.Simulated(&c.Config) })
		p.Serve(kv, kv.Raft())
		return kv
	})
	g.Start()
	leader := func() string { return g.Servers[g.Leader(time.Minute)] }
	join := func() { s.join(4, g.Servers...) }
	leave := func() { s.must(s.admin.Leave(soon(), []int{4})) }
	despiteCut := func(from, to string, change func()) {
		defer s.Net().Hook(func(m *labrpc.Message) labrpc.Verdict {
			if m.Reply { // From and To are those of the call
				return labrpc.Verdict{Drop: m.To == from && m.From == to}
			}
			return labrpc.Verdict{Drop: m.From == from && m.To == to}
		})()
		change()
		s.client = s.newClient() // which asks the new owners
		s.expect("v")
	}
	despiteCut("ctrler/0", leader(), join)
	despiteCut(leader(), "g1/0", leave)
	despiteCut("g1/0", leader(), join)

	_, before, _ := g.LeaderNow()
	s.ctrler.Crash()
	s.Sleep(5 * time.Second)
	s.ctrler.restart(func() {})
	_, after, _ := g.LeaderNow()
	require.Equal(w, before, after, "no follower did better, so the term stays")
}
