// Package kvtest is a conformance suite for key/value services with the course's API: servers that
// replicate a store, and clerks that put, append and get. Each scenario runs with many seeds in a
// simulated world (package labtest), and a checker decides whether the results that concurrent
// clients saw are linearizable. To test yours, call [RunCourse] from a Go test.
//
// This test runs the suite against an implementation:
//
//	func TestKV(t *testing.T) {
//		kvtest.Run(t, kvtest.Implementation{
//			Server: func(p kvtest.Peer) kvtest.Server {
//				kv := StartKVServer(p.Ends, p.Me, p.Persister, p.MaxRaftState)
//				p.Serve(kv, kv.rf)
//				return kv
//			},
//			Clerk: func(d kvtest.Dialer) kvtest.Clerk { return MakeClerk(d.Ends) },
//		}, labtest.MayDiffer())
//	}
package kvtest

import (
	"cmp"
	"context"
	"testing"

	"6.824/kvraft"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
	"6.824/raft/rafttest"
	"6.824/raft/rsm"
	"6.824/raft/rsm/rsmtest"
)

// Server is a server of the store.
type Server = rsmtest.Server

// Changer is a server that can replace the servers of the store while it runs. Change fails on
// every server but the leader.
type Changer interface {
	Change(context.Context, raft.Members) error
}

// Clerk is a client of the store, as in the course. A method returns when the operation is done,
// however long that takes.
type Clerk interface {
	// Get returns the value of a key, or "" if there is none.
	Get(key string) string
	Put(key, value string)
	Append(key, value string)
}

// Peer is what a server needs to start.
type Peer struct {
	rsmtest.Peer
	// MaxRaftState is the size of the Raft state in bytes at which a snapshot is due. -1 means no
	// snapshots.
	MaxRaftState int
	// FollowerReads says that followers should answer reads, too, if they can.
	FollowerReads bool
	// LeaseDrift bounds how wrong clocks may be. If it is not 0, leaders may answer reads by
	// lease: see raft.Config.
	LeaseDrift float64
}

// Simulated is [rsmtest.Peer.Simulated], and configures who answers reads.
func (p Peer) Simulated(c *rsm.Config) {
	p.Peer.Simulated(c)
	c.Raft.ForwardReads, c.Raft.LeaseDrift = p.FollowerReads, p.LeaseDrift
}

// Dialer is what a client needs to start.
type Dialer = rsmtest.Dialer

// Client is a client with more operations, which return when their context ends. The errors are
// those of kvraft: ErrNotFound, ErrVersion, ErrTooLarge, and ErrMaybe for a write that may have
// been executed or may still be. After any other error, the write has not been executed and never
// will be.
type Client interface {
	kvraft.Conditional
	Put(ctx context.Context, key, value string) (version int64, err error)
	Append(ctx context.Context, key, value string) (version int64, err error)
	Scan(ctx context.Context, prefix, from string, limit int) ([]kvraft.Pair, error)
}

// Implementation is the code under test.
type Implementation struct {
	Server func(Peer) Server   // starts a server
	Clerk  func(Dialer) Clerk  // creates a client
	Client func(Dialer) Client // creates a client with the richer API; nil if there is none
}

// Suite returns the suite for an implementation.
func Suite(im Implementation, opts ...labtest.Option) *labtest.Suite {
	abilities := []labtest.Ability{Disk}
	if im.Client != nil {
		abilities = append(abilities, Clients)
	}
	s := labtest.NewSuite("kvraft", abilities, opts...)
	s.HasLeaders = true
	s.Targets = rafttest.Targets(rafttest.MakeServers("kv", 7)...)
	s.Stages = []labtest.Stage{
		{Name: "3A", Adds: rsmtest.AboutRestarts, Can: []labtest.Ability{Disk}},
		{Name: "3B", Adds: rsmtest.AboutSnapshots}}
	s.Narrate(rafttest.SayLeaders)
	fixture(s, im).Add(s, scenarios()...)
	s.LimitCourse()
	fixture(s, im).Measure(s, setup{MaxRaftState: 4000}, measure)
	return s
}

// Run runs the whole suite, each scenario as a subtest.
func Run(t *testing.T, im Implementation, opts ...labtest.Option) {
	t.Helper()
	Suite(im, opts...).Run(t)
}

// scenario runs on one cluster. A bare section number in its Paper is one of "Raft extended".
type scenario = labtest.Spec[setup, *Cluster]

const anySize = -1

// setup describes a cluster.
type setup struct {
	Servers      int  // 0 means 3; anySize means 3, 5 or 7, depending on the seed
	MaxRaftState int  // 0 means no snapshots
	MaxSessions  int  // 0 means the implementation's default
	Unreliable   bool // use the course's unreliable network
	Founders     int  // how many servers the store starts with; the others join. 0 means all

	// Followers answer reads in every run, and not only if the seed is even.
	FollowerReads bool
	LeaseDrift    float64 // see Peer
	HasOperator   bool    // there is an operator, and a second store
	RandomizeSize bool    // MaxRaftState depends on the seed: see rsmtest.Vary
	AnyValues     bool    // clients may write values that are not unique
	Spools        bool    // see rsmtest.Replicas

	mix mix // for runMix
}

// fixture starts a cluster for each scenario.
func fixture(suite *labtest.Suite, im Implementation) labtest.Fixture[setup, *Cluster] {
	return labtest.Fixture[setup, *Cluster]{
		Seeds: 5,
		Start: func(w *sim.World, s setup) *Cluster {
			s.Servers = cmp.Or(s.Servers, 3)
			s.MaxRaftState = cmp.Or(s.MaxRaftState, -1)
			if s.Servers == anySize {
				s.Servers = []int{3, 5, 5, 7}[w.Rand("size").IntN(4)]
			}
			c := newCluster(w, suite, im, s)
			c.measure()
			return c
		},
		Load:    (*Cluster).startLoad,
		Recover: func(c *Cluster) { c.Recover(nil) },
		Play: func(w *sim.World, s setup, nodes int) func(*sim.Actor, sim.Operation) {
			s.Servers = nodes
			s.MaxRaftState = cmp.Or(s.MaxRaftState, -1)
			s.Unreliable = false // an unreliable network is among the recorded faults
			if s.HasOperator {
				s.Servers = max(nodes-otherServers, 1)
			}
			c := newCluster(w, suite, im, s)
			return rsmtest.NewReplayer(w, c.Replicas).Player(c.operator.Player(c.player()))
		},
	}
}
