package shardkv_test

import (
	"sync/atomic"
	"testing"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
	"6.824/shardkv"
)

func init() {
	add := func(name string, run func(*site), doc string) {
		suite.Add(labtest.Scenario{Name: name, Doc: doc, NoAddedFaults: byHand,
			Run: func(w *sim.World) { run(newSite(w, "")) }})
	}
	add("TestNextLeaderFindsController", nextLeaderFindsController,
		"a group gets a new leader when the controller's former servers are gone")
	add("TestListedController", listedController,
		"a group that has missed the controller's replacement finds it in a list")
}

func TestNextLeaderFindsController(t *testing.T) { suite.Test(t) }
func TestListedController(t *testing.T)          { suite.Test(t) }

// replaceCtrler replaces the controller's server, and shuts the former one down a second later.
func (s *site) replaceCtrler() {
	s.ctrler.replace()
	s.Sleep(time.Second)
	s.must(s.admin.Query(soon(), 0)) // the reply names the new server
	s.client.Learn([]int{1})
	s.ctrler.Crash(0)
}

func nextLeaderFindsController(s *site) {
	s.replaceCtrler()
	s.groups[1].replace()
	s.groups[1].Crash(0)
	s.join(2, "g2/0")
	s.expect("v")
}

func listedController(s *site) {
	var listed atomic.Int64
	group := rsmtest.NewReplicas(s.World, "g4", 1, func(p rsmtest.Peer) rsmtest.Server {
		dial := func(id int) *labrpc.ClientEnd { return p.Dial(s.ctrler.Servers[id]) }
		kv := shardkv.StartServer(p.Ends, p.Me, p.Persister, -1, 4, nil, p.Dial,
			func(c *shardkv.Config) {
				p.Simulated(&c.Config)
				c.DialCtrler = dial
				c.ListCtrler = func() []int { return []int{int(listed.Load())} }
			})
		p.Serve(kv, kv.Raft())
		return kv
	})
	group.Start()
	s.Sleep(time.Second)
	group.Crash()
	s.replaceCtrler()
	group.Start()
	s.join(4, "g4/0")
	s.Sleep(5 * time.Second) // the group's leader is waiting for the former server by now
	listed.Store(1)
	s.expect("v")
}
