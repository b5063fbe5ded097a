package rsmtest

import (
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	replicas "6.824/raft/rsm/rsmtest"
)

// further returns the scenarios that the course does not have.
func further() []scenario {
	return []scenario{
		{
			Name: "TestReplacedRequests", Paper: "§5.3, §8", Run: replaced,
			Doc: "another leader's requests take the places of those at a deposed leader: " +
				"each client gets the result of its own",
		}, {
			Name: "TestSkippedRequests", Parts: replicas.AboutSnapshots,
			Paper: "§7, §8", Setup: setup{MaxRaftState: 300},
			Run: replaced,
			Doc: "a deposed leader gets a snapshot that covers the places of its requests: " +
				"Submit returns",
		}, {
			Name: "TestKilledWhileWaiting", Paper: "§8", Needs: []labtest.Ability{Stops},
			Run: killedWhileWaiting,
			Doc: "all replicas are killed with requests in flight: Submit returns, and after " +
				"the restart nobody mistakes these requests for new ones",
		}, {
			Name: "TestLateCommit", Paper: "§8", Run: lateCommit,
			Doc: "requests are committed seconds after they were submitted, and executed once",
		}, {
			Name: "TestRestoredState", Parts: replicas.AboutSnapshots,
			Paper: "§7", Setup: setup{MaxRaftState: 300}, Run: restored,
			Doc: "a replica that is far behind gets a snapshot in place of its state, and goes on",
		}, {
			Name: "TestLargeRequests", Parts: replicas.AboutSnapshots,
			Paper: "§7", Setup: setup{MaxRaftState: 3000}, Run: large,
			Doc: "requests are larger than maxraftstate: there is a snapshot after each",
		}, {
			Name: "TestSwarm", Paper: "§5, §7, §8", Setup: setup{MaxRaftState: 500}, Seeds: 10,
			Run: swarm,
			Doc: "a random mix of all faults, with snapshots",
		},
	}
}

func killedWhileWaiting(g *Group) {
	for range 3 {
		killLeader(g)
		g.restart()
		g.all(20, Patience, healthy, one)
	}
	g.agree()
}

// killLeader kills all servers while requests wait at the leader. The course's tests do that only
// if the code is slow enough.
func killLeader(g *Group) {
	const requests = 20
	g.AtLeastInTen(countInFlight, 2*requests)
	leader := g.elected()
	before := g.Counter(sim.CountOperations)
	submitters := g.start(requests, func(a *sim.Actor, c *client) { c.once(a, leader) })
	g.Sleep(time.Duration(g.rand.IntN(2000)) * time.Microsecond)
	if submitters.Ended() && g.Counter(sim.CountOperations) == before && g.elected() == leader {
		g.FailAndExit(requestsAreAnswered, "%s leads, but has refused all requests.",
			g.Servers[leader])
	}
	g.Add(countInFlight, int64(len(submitters.Running())))
	g.Crash()
	if !g.Eventually(afterKill, submitters.Ended) {
		g.FailBeyond(requestsAreAnswered, stillWaiting,
			len(submitters.Running()), afterKill, contract.Say("the servers were killed"))
	}
}

func replaced(g *Group) {
	const rounds, requests = 3, 15
	g.AtLeast(countSubmittedInMinority, rounds*requests)
	for range rounds {
		// Give each server a different number of requests. A server that numbers its requests must
		// not mistake another server's request for its own.
		g.all(1, Patience, healthy, func(a *sim.Actor, c *client) {
			for i := range g.Servers {
				for range g.rand.IntN(3) {
					c.once(a, i)
				}
			}
			c.do(a, 0)
		})
		old := g.elected()
		g.cut(old)
		submitters := g.start(requests, func(a *sim.Actor, c *client) { c.once(a, old) })
		g.Sleep(10 * time.Millisecond)
		g.Add(countSubmittedInMinority, int64(len(submitters.Running())))
		next := g.successor(old)
		for range 2 {
			g.all(requests, Patience, "two of three servers are connected",
				func(a *sim.Actor, c *client) {
					c.server = next
					c.do(a, 0)
				})
		}
		g.connect()
		g.await(submitters, Patience, "the partition has ended")
		g.agree()
	}
}

func lateCommit(g *Group) {
	const requests = 10
	g.AtLeast(countInFlight, requests)
	g.all(1, Patience, healthy, one)
	leader := g.elected()
	for i := range g.Servers {
		if i != leader {
			g.Crash(i)
		}
	}
	submitters := g.start(requests, func(a *sim.Actor, c *client) { c.once(a, leader) })
	g.Sleep(10 * time.Millisecond)
	g.Add(countInFlight, int64(len(submitters.Running())))
	g.Sleep(2 * time.Second)
	g.Start()
	g.await(submitters, Patience, healthy)
	g.all(requests, Patience, healthy, one)
	g.agree()
}

func restored(g *Group) {
	g.AtLeast(sim.CountOperations, 60)
	for range 2 {
		away := (g.elected() + 1) % len(g.Servers)
		g.cut(away)
		g.all(1, time.Minute, "two of three servers are connected", func(a *sim.Actor, c *client) {
			for range 30 {
				c.do(a, 0)
			}
		})
		g.connect()
		g.agree()
		g.checkSizes(8)
	}
}

func large(g *Group) {
	g.AtLeast(sim.CountOperations, 10)
	g.all(1, time.Minute, healthy, func(a *sim.Actor, c *client) {
		for range 10 {
			c.do(a, 2*g.limit)
		}
	})
	g.agree()
	g.all(1, Patience, healthy, one)
	g.Sleep(time.Second)
	g.checkSizes(3)
}

const swarmSpan = 5 * time.Second

func swarm(g *Group) {
	g.AtLeastInTen(sim.CountOperations, 200)
	g.AtLeastInTen(countFaults, 10)
	r := g.Rand("swarm")
	stop := false // guarded by mu
	over := func() bool {
		g.mu.Lock()
		defer g.mu.Unlock()
		return stop
	}
	submitters := g.start(1+r.IntN(5), func(a *sim.Actor, c *client) {
		r := g.World.Rand(c.name())
		for !over() {
			c.do(a, r.IntN(50))
			a.Sleep(time.Duration(r.IntN(60)) * time.Millisecond)
		}
	})
	schedule := fault.VariedSwarm(r, g.Servers, swarmSpan, 6, g.suite.Generators()...)
	g.Add(countFaults, int64(len(schedule)))
	g.Inject(schedule)
	g.Sleep(swarmSpan)
	g.Heal()
	g.Repair()
	g.mu.Lock()
	stop = true
	g.mu.Unlock()
	g.await(submitters, Patience, healthy)
	g.all(1, Patience, healthy, one) // a leader commits earlier entries with one of its own
	g.agree()
}
