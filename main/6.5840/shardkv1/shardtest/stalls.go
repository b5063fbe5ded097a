package shardtest

import (
	"math/rand/v2"
	"slices"
	"time"

	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// stalls returns the scenarios in which goroutines stall between their critical sections.
func stalls() []scenario {
	return []scenario{{
		Name: "TestStalls", Seeds: 12, Stalls: sim.LongStalls, Setup: setup{Groups: 2},
		Run: stalled, Parts: aboutRivals,
		Doc: "goroutines stall while shards move, leaders are deposed and servers restart",
	}, {
		Name: "TestStallsWithSnapshots", Parts: slices.Concat(rsmtest.AboutSnapshots, aboutRivals),
		Seeds: 12, Stalls: sim.LongStalls,
		Doc: "the same with snapshots", Setup: setup{MaxRaftState: 1000, Groups: 2}, Run: stalled,
	}}
}

// stalled adds two rival controllers to the clients.
func stalled(st *Store) {
	st.AtLeastInTen("changes", 30)
	rivals := []*Controller{st.Controller(), st.Controller()}
	clerks := st.Stalls(oneOfEach(), st.groups[1:]...)
	all := clerks
	all.Clients += len(rivals)
	all.Client = func(number int, r *rand.Rand) func(*sim.Actor) {
		if number < clerks.Clients {
			return clerks.Client(number, r)
		}
		c := rivals[number-clerks.Clients]
		return func(a *sim.Actor) {
			c.Init()
			c.toggle(1 + r.IntN(st.setup.Groups))
			a.Sleep(time.Duration(r.IntN(300)) * time.Millisecond)
		}
	}
	all.Verify = func(a *sim.Actor) {
		st.admin.Init()
		for _, g := range st.all() {
			st.admin.Join(g)
		}
		clerks.Verify(a)
	}
	all.Run(st.World)
}
