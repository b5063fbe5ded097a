// Package agreetest is what the suites of all state-machine protocols of the table have in common:
// a cluster of replicas with clients in a simulated world, the scenarios that every such protocol
// must pass, and the check that what the clients saw is linearizable. This package is not a stable
// API.
//
// The suite of a protocol, such as paxostest, adds the invariants of its paper and scenarios of
// its own.
package agreetest

import (
	"cmp"
	"slices"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/service"
	"6.824/main/agreement/step"
)

// Implementation is the code under test.
type Implementation struct {
	// Forge makes a message that a lie has changed look genuine, as far as the liar's own keys
	// allow: it sets the sender and signs. Nil if nobody signs.
	Forge func(replicas int, liar, to step.ID, message any)

	// Start starts a replica, registers its RPC handlers with [Peer.Serve], and returns a function
	// that stops it. There is one handler per type of message, with the same name, and their
	// receiver's type must be called Replica.
	Start func(Peer) (stop func(), err error)
	// Client completes the configuration of a client where replicas may lie: with its keys, and
	// how many equal answers convince it. Nil means that it believes the first answer.
	Client func(service.ClientConfig) service.ClientConfig
}

// Protocol describes a suite's protocol.
type Protocol struct {
	Name string
	// Watch begins to check the protocol's invariants in a new world, by [sim.World.OnEvent] and
	// [Cluster.FailCheck]. Events of kind "report" have what the replicas report in State.
	Watch func(*Cluster)
	// Operations is how many operations ten runs of [Cluster.Endure] must complete together, so
	// that they mean something. 0 means 300, which suits protocols that need a majority.
	Operations int
	// Sizes are numbers of replicas to try. The first one is the default.
	Sizes []int
	// Scenarios are those that only this protocol has.
	Scenarios []Scenario
	// Quorum returns how many of n replicas make progress. If it is nil, there are no scenarios
	// for [AnyQuorum].
	Quorum func(n int) int
	// Leader begins to watch a new cluster, and returns a function that names its latest leader.
	// It is nil if the protocol has no lasting leader. The added fault crash=leader needs it.
	Leader func(*Cluster) func() string

	named bool // the scenario at hand needs Named
}

// Scenario runs on a cluster.
type Scenario struct {
	Name, Doc string
	Paper     string // the section that promises it
	Seeds     int    // 0 means 5
	Replicas  int    // 0 means the protocol's default, AnySize one that depends on the seed
	Needs     []labtest.Ability
	Watch     func(*Cluster) // replaces the protocol's checks, unless nil
	// Breaks says that there is one more fault than the protocol tolerates. Then the scenario's
	// seeds together must violate an invariant: that shows that the bound is tight, and that the
	// check works. Clients' histories are not checked.
	Breaks bool
	// With returns what the scenario runs instead of the implementation: some of the replicas may
	// lie, say. It may be nil.
	With func(Implementation) Implementation
	Run  func(*Cluster)
	// Stalls says how goroutines stall: see [labtest.Scenario].
	Stalls sim.Stalls
	// NoAddedFaults says why the scenario is skipped with -lab.inject, "" if it bears added
	// faults.
	NoAddedFaults string
}

// addedSpan is how long clients go on under added faults after a scenario's own steps. It is
// short, because the blockchains sign a block every few milliseconds.
const addedSpan = 3 * time.Second

// AnySize makes a scenario run with all of the protocol's sizes.
const AnySize = -1

// Suite returns the common scenarios and the protocol's own for an implementation.
func (p Protocol) Suite(im Implementation, opts ...labtest.Option) *labtest.Suite {
	s := labtest.NewSuite(p.Name, []labtest.Ability{labtest.Machines}, opts...)
	s.Span = addedSpan
	s.HasLeaders = p.Leader != nil
	for _, sc := range slices.Concat(common(), p.quorumScenarios(), p.Scenarios) {
		s.Add(sc.scenario(s, p, im))
	}
	return s
}

// scenario turns sc into a scenario of the kit.
func (sc Scenario) scenario(s *labtest.Suite, p Protocol, im Implementation) labtest.Scenario {
	if sc.Watch != nil {
		p.Watch = sc.Watch
	}
	p.named = slices.Contains(sc.Needs, Named)
	if sc.Seeds == 0 {
		sc.Seeds = 5
	}
	if sc.With != nil {
		im = sc.With(im)
	}
	return labtest.Scenario{
		Name: sc.Name, Doc: sc.Doc, Paper: sc.Paper, Seeds: sc.Seeds, Needs: sc.Needs,
		Breaks: sc.Breaks, Stalls: sc.Stalls, NoAddedFaults: sc.NoAddedFaults,
		Run: func(w *sim.World) {
			replicas := sc.Replicas
			switch replicas {
			case 0:
				replicas = p.Sizes[0]
			case AnySize:
				replicas = p.Sizes[w.Rand("size").IntN(len(p.Sizes))]
			}
			w.HoldAddedFaults()
			c := newCluster(w, s, p, im, replicas, sc.Breaks)
			c.operations = cmp.Or(p.Operations, 300)
			if p.Leader != nil {
				latest := p.Leader(c)
				w.AddLeaderFinder(func(*sim.Actor) (string, bool) {
					return latest(), latest() != ""
				})
			}
			w.OnRecovery(func() { c.Recover(nil) })
			w.OnLoad(c.loadUnderAddedFaults)
			sc.Run(c)
		},
		Play: sc.player(s, p, im),
	}
}

// player returns what repeats a run from data.
func (sc Scenario) player(s *labtest.Suite, p Protocol, im Implementation) sim.Player {
	return func(w *sim.World, nodes int) func(*sim.Actor, sim.Operation) {
		if nodes == 0 {
			nodes = p.Sizes[0]
		}
		return newCluster(w, s, p, im, nodes, sc.Breaks).player()
	}
}
