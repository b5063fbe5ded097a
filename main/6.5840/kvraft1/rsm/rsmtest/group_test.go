package rsmtest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.5840/kvsrv1/rpc"
	"6.5840/raftapi"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

// A stub is a replica and its Raft. Server 0 leads in the term that the test sets.
type stub struct {
	raftapi.Raft
	me   int
	term *int
}

func (s *stub) GetState() (int, bool) { return *s.term, s.me == 0 }
func (s *stub) Kill()                 {}

type stubRSM struct {
	rf     *stub
	submit func(req any) any
}

func (r stubRSM) Raft() raftapi.Raft            { return r.rf }
func (r stubRSM) Submit(req any) (rpc.Err, any) { return rpc.OK, r.submit(req) }

// withStubs runs a scenario on two stubs. start returns what Submit does at an incarnation.
func withStubs(t *testing.T, term *int, start func(Peer, StateMachine) func(req any) any,
	scenario func(*Group)) *sim.Violation {
	im := Implementation{func(p Peer, sm StateMachine) RSM {
		return stubRSM{&stub{me: p.Me, term: term}, start(p, sm)}
	}}
	suite := labtest.NewSuite("rsm", []labtest.Ability{Stops})
	return sim.Run(t, sim.Config{Seed: 1, Limit: time.Hour, Patience: time.Minute},
		func(w *sim.World) { scenario(newGroup(w, suite, im, setup{}, 2)) }).Violation
}

func TestAnswerOfAKilledServerIsIgnored(t *testing.T) {
	require.Nil(t, withStubs(t, new(int), func(_ Peer, sm StateMachine) func(any) any {
		return func(req any) any {
			time.Sleep(time.Second)
			return sm.DoOp(req)
		}
	}, func(g *Group) {
		clients := g.start(1, func(a *sim.Actor, c *client) { assert.False(t, c.once(a, 0)) })
		g.Sleep(time.Millisecond)
		g.Crash(0)
		g.await(clients, Patience, "the server was killed")
	}))
}

func TestIncarnationThatDiesInMakeGetsNoRequests(t *testing.T) {
	require.Nil(t, withStubs(t, new(int), func(p Peer, sm StateMachine) func(any) any {
		if p.Process.Incarnation() == 2 {
			time.Sleep(time.Second)
		}
		return sm.DoOp
	}, func(g *Group) {
		const ms = time.Millisecond
		g.Inject(fault.Schedule{{At: ms, For: ms, Kind: "crash", Nodes: g.Names(0)},
			{At: 3 * ms, For: ms, Kind: "crash", Nodes: g.Names(0)}})
		g.Sleep(2 * time.Second)
		g.all(1, Patience, healthy, func(a *sim.Actor, c *client) { assert.True(t, c.once(a, 0)) })
	}))
}

// Server 1 hears that the first request is committed only with the second one. That is legal if
// there was an election in between, and only then.
func TestOnlyANewLeaderGetsARequestToCatchUp(t *testing.T) {
	for elections := range 2 {
		term := 1
		var log []any
		var machines [2]StateMachine
		violation := withStubs(t, &term, func(p Peer, sm StateMachine) func(any) any {
			machines[p.Me] = sm
			return func(req any) any {
				if log = append(log, req); len(log) == 2 {
					machines[1].DoOp(log[0])
					machines[1].DoOp(log[1])
				}
				return sm.DoOp(req)
			}
		}, func(g *Group) {
			g.all(1, Patience, healthy, one)
			term += elections
			g.agree()
		})
		if elections > 0 {
			require.Nil(t, violation)
		} else {
			require.NotNil(t, violation)
			require.Equal(t, "all replicas catch up", violation.Check)
		}
	}
}

// In 2026 a crash stops the goroutine in Submit, and the server may never start again.
func TestClientLeavesADaemonThatHasDied(t *testing.T) {
	im := Implementation{func(p Peer, _ StateMachine) RSM {
		return stubRSM{&stub{me: p.Me, term: new(int)}, func(any) any { select {} }}
	}}
	c := sim.Config{Seed: 1, Limit: time.Hour, Patience: time.Minute, MayLeak: true}
	require.Nil(t, sim.Run(t, c, func(w *sim.World) {
		g := newGroup(w, labtest.NewSuite("rsm", nil), im, setup{}, 2)
		clients := g.start(1, func(a *sim.Actor, c *client) { assert.False(t, c.once(a, 0)) })
		g.Sleep(time.Millisecond)
		g.Crash(0)
		g.await(clients, Patience, "the server has crashed")
	}).Violation)
}
