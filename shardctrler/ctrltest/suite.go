// Package ctrltest is the conformance suite of shard controllers: the course's scenarios and more,
// over many seeds. To test yours, call [RunCourse] from a Go test.
//
// Code that has the course's signatures needs one line:
//
//	func TestSuite(t *testing.T) { ctrltest.RunCourse(t, StartServer, MakeClerk) }
//
// [Run] takes code with other signatures, and can make failures repeatable.
package ctrltest

import (
	"context"
	"testing"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rafttest"
	"6.824/raft/rsm/rsmtest"
	"6.824/shardctrler"
)

// Config is a configuration.
type Config = shardctrler.Config

// Clerk is the course's client of a controller. C is a struct like Config.
type Clerk[C any] interface {
	Query(num int) C
	Join(servers map[int][]string)
	Leave(gids []int)
	Move(shard int, gid int)
}

// Peer is what a server needs to start.
type Peer = rsmtest.Peer

// Server is a server of a controller.
type Server = rsmtest.Server

// Dialer is what a client needs to start.
type Dialer = rsmtest.Dialer

// Abilities that not every controller has, beside [labtest.Machines].
const (
	// Refuses: an invalid request, such as a join of a group that is present or a move to one that
	// is not, makes no configuration. The course leaves that open. State it with [labtest.Can].
	Refuses labtest.Ability = "refuses"
	// Unassigns: when the last group has left, each shard belongs to group 0. The course leaves
	// that open, too, but the assignment of lab new does not.
	Unassigns labtest.Ability = "unassigns"
	// Clients: there is a client that reports when the result of a request is unknown, and servers
	// keep Peer.MaxSessions sessions. An Implementation with a Client has this ability.
	Clients labtest.Ability = "clients"
)

// Implementation is a controller to be tested. Its configurations are a C, a struct like [Config].
//
//	ctrltest.Implementation[Config]{
//		Server: func(p ctrltest.Peer) ctrltest.Server {
//			sc := StartServer(p.Ends, p.Me, p.Persister)
//			p.Serve(sc, sc.Raft())
//			return sc
//		},
//		Clerk: func(d ctrltest.Dialer) ctrltest.Clerk[Config] { return MakeClerk(d.Ends) },
//	}
type Implementation[C Configuration] struct {
	Server func(Peer) Server // starts a server
	Clerk  func(Dialer) Clerk[C]
	Client func(Dialer) Client // nil if there is none
}

// implementation is an Implementation with our own configurations.
type implementation = Implementation[Config]

// Suite returns the suite for an implementation.
func Suite[C Configuration](im Implementation[C], opts ...labtest.Option) *labtest.Suite {
	var abilities []labtest.Ability
	if im.Client != nil {
		abilities = append(abilities, Clients)
	}
	s := labtest.NewSuite("shardctrler", abilities, opts...)
	s.HasLeaders = true
	s.Targets = rafttest.Targets(rafttest.MakeServers("ctrler", 5)...)
	s.Stages = []labtest.Stage{{Name: "4A", Adds: rsmtest.AboutRestarts}}
	s.Narrate(storyteller)
	ours := implementation{Server: im.Server, Client: im.Client,
		Clerk: func(d Dialer) Clerk[Config] { return converted[C]{im.Clerk(d)} }}
	fixture(s, ours).Add(s, scenarios()...)
	return s
}

// Run runs the whole suite, each scenario as a subtest.
func Run[C Configuration](t *testing.T, im Implementation[C], opts ...labtest.Option) {
	t.Helper()
	Suite(im, opts...).Run(t)
}

// Configuration is any package's Config.
type Configuration interface {
	~struct {
		Num    int
		Shards [shardctrler.NShards]int
		Groups map[int][]string
	}
}

// converted is a Clerk with our own configurations.
type converted[C Configuration] struct{ clerk Clerk[C] }

func (c converted[C]) Query(num int) Config          { return Config(c.clerk.Query(num)) }
func (c converted[C]) Join(servers map[int][]string) { c.clerk.Join(servers) }
func (c converted[C]) Leave(gids []int)              { c.clerk.Leave(gids) }
func (c converted[C]) Move(shard, gid int)           { c.clerk.Move(shard, gid) }

// Client is a client whose calls end with their context. Its errors are those of shardctrler, by
// errors.Is: ErrMaybe means that the request may have been executed, or may yet be, until the
// client's next request is answered.
type Client interface {
	Query(ctx context.Context, num int) (shardctrler.Config, error)
	Join(ctx context.Context, groups map[int][]string) (num int, err error)
	Leave(ctx context.Context, gids []int) (num int, err error)
	Move(ctx context.Context, shard, gid int) (num int, err error)
}

// scenario runs on one controller.
type scenario = labtest.Spec[setup, *Controller]

// setup describes a controller.
type setup struct {
	History       bool // the history of the clients' requests must be linearizable
	Sessions      int  // how many sessions the servers keep; 0 means the implementation's default
	RandomizeSize bool // there are five servers with some seeds: see rsmtest.Vary
	HasOperator   bool // there is an operator, and a second controller
}

// fixture starts a controller for each scenario.
func fixture(suite *labtest.Suite, im implementation) labtest.Fixture[setup, *Controller] {
	return labtest.Fixture[setup, *Controller]{
		Seeds: 10, Limit: 2 * time.Minute,
		Start: func(w *sim.World, s setup) *Controller {
			if n, _ := rsmtest.Vary(w, -1); s.RandomizeSize && w.Varies() {
				return newController(w, suite, im, s, n)
			}
			return newController(w, suite, im, s, servers)
		},
		Load:    (*Controller).startLoad,
		Recover: (*Controller).readBack,
		Play: func(w *sim.World, s setup, nodes int) func(*sim.Actor, sim.Operation) {
			if s.HasOperator {
				nodes = max(nodes-servers, 1)
			}
			c := newController(w, suite, im, s, nodes)
			return rsmtest.NewReplayer(w, c.Replicas).Player(c.operator.Player(c.player()))
		},
	}
}
