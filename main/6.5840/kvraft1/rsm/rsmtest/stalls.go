package rsmtest

import (
	"math/rand/v2"

	"6.824/labrpc/labtest/sim"
	replicas "6.824/raft/rsm/rsmtest"
)

// stalls returns the scenarios in which goroutines stall between their critical sections.
func stalls() []scenario {
	return []scenario{{
		Name: "TestStalls", Paper: "§8", Seeds: 8, Stalls: sim.LongStalls, Run: stalled,
		Doc: "goroutines stall while leaders are deposed and servers restart",
	}, {
		Name: "TestStallsWithSnapshots", Paper: "§7, §8", Seeds: 8, Stalls: sim.LongStalls,
		Doc: "the same with snapshots", Snapshots: 250, Run: stalled,
	}}
}

func stalled(g *Group) {
	const clients = 5
	g.AtLeastInTen("operations", 200)
	newClient := func(number int, _ *rand.Rand) func(*sim.Actor) {
		c := &client{g: g, number: number}
		return func(a *sim.Actor) { c.do(a, 0) }
	}
	replicas.Stalls{
		Groups: []*replicas.Replicas{g.Replicas}, Clients: clients,
		Client: newClient, Verify: newClient(clients, nil),
	}.Run(g.World)
	g.agree()
}
