// Package rsmtest is the conformance suite of replicated state machines as in the course's lab
// rsm: the course's scenarios and more, over many seeds, on any Raft.
//
// Code that has the course's signatures needs one line:
//
//	func TestSuite(t *testing.T) { rsmtest.RunCourse(t, MakeRSM) }
//
// The type of what it puts into the log must be registered, which the course's tests do for it:
// labgob.Register(Op{}).
package rsmtest

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"6.5840/kvsrv1/rpc"
	"6.5840/labrpc"
	"6.5840/raftapi"
	tester "6.5840/tester1"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rafttest"
	"6.824/raft/rafttest/adapt"
	replicas "6.824/raft/rsm/rsmtest"
)

// StateMachine is the course's interface of the same name.
type StateMachine interface {
	DoOp(req any) any
	Snapshot() []byte
	Restore(state []byte)
}

// RSM is the code under test.
type RSM interface {
	Submit(req any) (rpc.Err, any)
	Raft() raftapi.Raft
}

// Peer has what a replica is made from.
type Peer struct {
	replicas.Peer
	MaxRaftState int
}

// Implementation makes replicas.
type Implementation struct {
	Make func(p Peer, sm StateMachine) RSM
}

// Stops: Submit returns when the server's Raft is killed. It must in the labs of 2025. In those of
// 2026 a server is killed with its process, and nobody waits for it any more.
const Stops labtest.Ability = "stops"

// Suite returns the suite for an implementation.
func Suite(im Implementation, opts ...labtest.Option) *labtest.Suite {
	s := labtest.NewSuite("rsm", nil, opts...)
	s.HasLeaders = true
	s.Targets = rafttest.Targets(rafttest.MakeServers("rsm", 5)...)
	s.Stages = []labtest.Stage{
		{Name: "4A", Adds: replicas.AboutRestarts, Can: []labtest.Ability{Stops}},
		{Name: "4C", Adds: replicas.AboutSnapshots}}
	s.Narrate(storyteller)
	fixture(s, im).Add(s, slices.Concat(course(), further(), stalls())...)
	s.LimitCourse()
	return s
}

// Run runs the whole suite, each scenario as a subtest.
func Run(t *testing.T, im Implementation, opts ...labtest.Option) {
	t.Helper()
	Suite(im, opts...).Run(t)
}

// RunCourse runs the whole suite for a learner's code: see [labtest.Learners].
func RunCourse[M StateMachine, R RSM](t *testing.T,
	make func(servers []*labrpc.ClientEnd, me int, persister *tester.Persister, maxraftstate int,
		sm M) R, opts ...labtest.Option) {
	t.Helper()
	s := Suite(Implementation{func(p Peer, sm StateMachine) RSM {
		m, ok := sm.(M)
		if !ok {
			panic(fmt.Sprintf("MakeRSM takes a %T, not the course's StateMachine", m))
		}
		return make(p.Ends, p.Me, p.Persister, p.MaxRaftState, m)
	}}, append([]labtest.Option{labtest.Learners(), labtest.Can(Stops)},
		opts...)...)
	adapt.Watch(s)
	s.Run(t)
}

// scenario runs on three replicas. A bare section number in its Paper is one of "Raft extended".
type scenario = labtest.Spec[setup, *Group]

// setup describes a group.
type setup struct {
	MaxRaftState int // 0 means no snapshots
}

// fixture starts a group for each scenario.
func fixture(suite *labtest.Suite, im Implementation) labtest.Fixture[setup, *Group] {
	return labtest.Fixture[setup, *Group]{
		Seeds: 5, Limit: 5 * time.Minute,
		Start: func(w *sim.World, s setup) *Group { return newGroup(w, suite, im, s, 3) },
		Load: func(g *Group) func() {
			g.connect()
			clients := sim.NewWorkload(g.World)
			clients.Start(2, func(int) sim.Client {
				c := g.client()
				return sim.Client{Name: c.name(), Request: func(a *sim.Actor) { one(a, c) },
					Pause: sim.RandomPause(g.Rand(c.name()), 100*time.Millisecond)}
			})
			return func() {
				clients.Stop()
				g.all(1, Patience, healthy, one) // which commits the entries of earlier terms
				g.await(clients, Patience, healthy)
			}
		},
		Recover: func(g *Group) {
			g.all(1, Patience, healthy, one)
			g.agree()
		},
		Play: func(w *sim.World, s setup, nodes int) func(*sim.Actor, sim.Operation) {
			return newGroup(w, suite, im, s, nodes).player()
		},
	}
}
