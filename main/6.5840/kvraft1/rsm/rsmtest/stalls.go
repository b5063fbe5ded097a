package rsmtest

import (
	"math/rand/v2"
	"time"

	"6.824/labrpc/labtest/sim"
	replicas "6.824/raft/rsm/rsmtest"
)

// stalls returns the scenarios in which goroutines stall between their critical sections.
func stalls() []scenario {
	return []scenario{{
		Name: "TestStalls", Paper: "§8", Seeds: 4, Stalls: sim.LongStalls, Run: stalled,
		Doc: "goroutines stall while leaders are deposed and servers restart",
	}, {
		Name: "TestStallsWithSnapshots", Parts: replicas.AboutSnapshots,
		Paper: "§7, §8", Seeds: 16, Stalls: sim.LongStalls,
		Doc:   "goroutines stall while leaders are deposed and servers restart from snapshots",
		Setup: setup{MaxRaftState: 500}, Run: stalled,
	}, {
		Name: "TestDataRaces4A", Seeds: 4, Stalls: sim.FreeRun, Run: stalledThenKilled,
		Doc: "goroutines run freely while leaders are deposed or killed, and servers restart",
	}, {
		Name: "TestDataRaces4C", Seeds: 4, Stalls: sim.FreeRun, Run: stalled,
		Parts: replicas.AboutSnapshots, Setup: setup{MaxRaftState: 500},
		Doc: "goroutines run freely while leaders are deposed and servers restore snapshots",
	}}
}

func stalled(g *Group) {
	const clients = 5
	g.AtLeastInTen(sim.CountOperations, 200)
	newClient := func(number int, _ *rand.Rand) func(*sim.Actor) {
		c := &client{g: g, number: number}
		return func(a *sim.Actor) { c.do(a, 0) }
	}
	replicas.Stalls{
		Groups: []*replicas.Replicas{g.Replicas}, Clients: clients,
		Client: newClient, Verify: newClient(clients, nil),
	}.Run(g.World)
	g.clients = clients + 1
	g.agree()
	if g.limit > 0 {
		restoreOften(g)
	}
}

// stalledThenKilled is [stalled], and then kills the leader while calls of Submit wait. So the
// search for data races reaches the code that makes those calls return, as TestShutdown4A does.
func stalledThenKilled(g *Group) {
	stalled(g)
	if !g.suite.Has(Stops) {
		return
	}
	// Unlike in [killLeader], the followers die first, so that requests wait in every seed.
	leader := g.elected()
	g.Crash(g.Others(leader)...)
	submitters := g.start(4, func(a *sim.Actor, c *client) { c.once(a, leader) })
	g.Sleep(20 * time.Millisecond)
	g.Crash(leader)
	// A call that does not return is no data race. TestShutdown4A reports it.
	g.Eventually(afterKill, submitters.Ended)
}

// restoreOften restarts a follower again and again. A snapshot that does not match its index shows
// only if it is restored before the next one is taken.
func restoreOften(g *Group) {
	const span = 2 * time.Second
	follower := g.Others(g.elected())[0]
	end := g.Now() + span
	g.Stall(span)
	submitters := g.start(4, func(a *sim.Actor, c *client) {
		for g.Now() < end {
			c.do(a, 0)
			a.Sleep(replicas.InStep(g.World, 0, 20*time.Millisecond))
		}
	})
	for g.Now() < end {
		g.Sleep(time.Duration(g.rand.IntN(60)) * time.Millisecond)
		g.Crash(follower)
		g.Start()
	}
	g.await(submitters, Patience, healthy)
}
