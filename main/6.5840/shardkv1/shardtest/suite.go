// Package shardtest is the suite of sharded key/value stores whose configurations are kept in a
// store with versions, as in the course's lab shardkv1: the course's scenarios and more, over many
// seeds.
//
// Code that has the course's signatures needs one line:
//
//	func TestSuite(t *testing.T) {
//		shardtest.RunCourse(t, shardctrler.MakeShardCtrler, shardgrp.StartServerShardGrp,
//			MakeClerk)
//	}
package shardtest

import (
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

// Abilities that the course does not ask for. State them with [labtest.Can].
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
	s.Tell = storyteller
	code := code{im.Start, func(controller *tester.Clnt) Ctrler { return im.Ctrler(controller) },
		func(clnt, controller *tester.Clnt) versiontest.Clerk {
			return im.Clerk(clnt, im.Ctrler(controller))
		}}
	for _, sc := range scenarios() {
		s.Add(sc.scenario(s, code))
	}
	for _, sc := range versiontest.Scenarios(code.store) {
		s.Add(sc)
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

// scenario is a scenario with one store.
type scenario struct {
	Name, Doc  string
	Course     bool // it is one of the course's own
	Seeds      int  // 0 means 3
	Needs      []labtest.Ability
	Groups     int  // 0 means 3
	MaxRaft    int  // maxraftstate; 0 means -1
	Unreliable bool // the network is the course's unreliable one
	Stalls     sim.Stalls
	Run        func(*Store)
}

// limit is the virtual time that a scenario may take.
const limit = 5 * time.Minute

// scenario returns sc as a scenario of the kit.
func (sc scenario) scenario(suite *labtest.Suite, im code) labtest.Scenario {
	if sc.Seeds == 0 {
		sc.Seeds = 3
	}
	if sc.Groups == 0 {
		sc.Groups = 3
	}
	if sc.MaxRaft == 0 {
		sc.MaxRaft = -1
	}
	return labtest.Scenario{
		Name: sc.Name, Doc: sc.Doc, Course: sc.Course, Seeds: sc.Seeds, Needs: sc.Needs,
		Limit:  limit,
		Stalls: sc.Stalls,
		Run: func(w *sim.World) {
			st := newStore(w, suite, im, sc, perGroup*sc.Groups)
			w.Unreliable(sc.Unreliable)
			sc.Run(st)
			st.quiesce()
		},
		Play: func(w *sim.World, servers int) func(*sim.Actor, sim.Operation) {
			return newStore(w, suite, im, sc, servers).player()
		},
	}
}
