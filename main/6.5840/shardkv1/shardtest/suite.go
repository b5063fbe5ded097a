// Package shardtest is the conformance suite of sharded key/value stores whose configurations are
// kept in a store with versions, as in the course's lab shardkv1: the course's scenarios and more,
// over many seeds.
//
// Code that has the course's signatures needs one line:
//
//	func TestSuite(t *testing.T) {
//		shardtest.RunCourse(t, shardctrler.MakeShardCtrler, shardgrp.StartServerShardGrp,
//			MakeClerk)
//	}
package shardtest

import (
	"cmp"
	"testing"
	"time"

	"6.5840/shardkv1/shardcfg"
	tester "6.5840/tester1"
	"6.5840/versiontest"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// A Peer is what a server needs to start.
type Peer struct {
	rsmtest.Peer
	GID          tester.Tgid // the group's
	MaxRaftState int         // -1 for no snapshots
}

// A Ctrler is the course's controller.
type Ctrler interface {
	InitController()
	InitConfig(*shardcfg.ShardConfig)
	ChangeConfigTo(*shardcfg.ShardConfig)
	Query() *shardcfg.ShardConfig
}

// Implementation is a store to be tested. C is its controller.
type Implementation[C Ctrler] struct {
	Start  func(Peer) []tester.IService // starts a server of a group
	Ctrler func(*tester.Clnt) C
	Clerk  func(*tester.Clnt, C) versiontest.Clerk
}

// Abilities that the course does not ask for, or only by chance.
// State them with [labtest.Can].
const (
	// Frees: a group frees its disks soon after shards have left, whatever clients do.
	Frees labtest.Ability = "frees"
	// Early: clients find a shard that has moved before the whole change has ended.
	Early labtest.Ability = "early"
	// Retires: a controller ends when another one has completed its change, even if a group that
	// has left since then never answers again.
	Retires labtest.Ability = "retires"
)

// Suite returns the suite for an implementation.
func Suite[C Ctrler](im Implementation[C], opts ...labtest.Option) *labtest.Suite {
	s := labtest.NewSuite("shardkv1", nil, opts...)
	s.HasLeaders = true
	s.Targets = targets()
	s.Excludes = versiontest.Excludes()
	s.Stages = stages
	s.Narrate(storyteller)
	code := code{im.Start, func(controller *tester.Clnt) Ctrler { return im.Ctrler(controller) },
		func(clnt, controller *tester.Clnt) versiontest.Clerk {
			return im.Clerk(clnt, im.Ctrler(controller))
		}}
	fixture(s, code).Add(s, scenarios()...)
	fixture(s, code).Measure(s, setup{Groups: 2, MaxRaftState: 4000}, measure)
	for _, sc := range versiontest.Scenarios(code.store) {
		s.Add(sc)
	}
	s.LimitCourse()
	confirmed := map[string]bool{}
	for _, spec := range scenarios() {
		confirmed[spec.Name] = spec.Setup.ConfirmOnOneKey
	}
	for i, sc := range s.Scenarios {
		if confirmed[sc.Name] {
			s.Scenarios[i].Confirm = func(w *sim.World) {
				w.Count(oneKey)
				sc.Run(w)
			}
		}
	}
	return s
}

// Run runs the whole suite, each scenario as a subtest.
func Run[C Ctrler](t *testing.T, im Implementation[C], opts ...labtest.Option) {
	t.Helper()
	Suite(im, opts...).Run(t)
}

// code is an [Implementation] without its type parameter. A clerk has a controller of its own,
// with another connection.
type code struct {
	start  func(Peer) []tester.IService
	ctrler func(*tester.Clnt) Ctrler
	clerk  func(clnt, controller *tester.Clnt) versiontest.Clerk
}

// scenario runs on one store.
type scenario = labtest.Spec[setup, *Store]

// setup describes a store.
type setup struct {
	Groups       int  // 0 means 3
	MaxRaftState int  // 0 means no snapshots
	Unreliable   bool // the network is the course's unreliable one
	// MaxRaftState and the size of the last group depend on the seed: see rsmtest.Vary.
	Varied bool
	// ConfirmOnOneKey says that the clients of the course's test share a single key. A failure
	// counts as the course's only if it also happens that way: see [labtest.Scenario.Confirm].
	ConfirmOnOneKey bool
}

func (s setup) withDefaults() setup {
	s.Groups = cmp.Or(s.Groups, 3)
	s.MaxRaftState = cmp.Or(s.MaxRaftState, -1)
	return s
}

// fixture starts a store for each scenario.
func fixture(suite *labtest.Suite, im code) labtest.Fixture[setup, *Store] {
	return labtest.Fixture[setup, *Store]{
		Seeds: 3, Limit: 5 * time.Minute,
		Start: func(w *sim.World, s setup) *Store {
			s = s.withDefaults()
			servers := perGroup * s.Groups
			if n, _ := rsmtest.Vary(w, s.MaxRaftState); s.Varied && w.Varies() {
				servers += n - perGroup
			}
			if suite.AsCourse(w) { // the others start when they join
				servers = perGroup
			}
			w.Unreliable(s.Unreliable)
			return newStore(w, suite, im, s, servers)
		},
		Finish: func(st *Store) {
			if !st.onlyCourse() {
				st.quiesce()
			}
		},
		Load: func(st *Store) func() {
			finish := st.GoOn()
			return func() { // the scenario may have left shards frozen
				st.within(patience, newControllerRecovers, st.Controller().Init)
				finish()
			}
		},
		Recover: (*Store).quiesce,
		Play: func(w *sim.World, s setup, nodes int) func(*sim.Actor, sim.Operation) {
			st := newStore(w, suite, im, s.withDefaults(), nodes)
			return rsmtest.NewReplayer(w, st.groups[1:]...).Player(st.player())
		},
	}
}
