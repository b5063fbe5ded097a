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
		Doc:   "goroutines stall while shards move and servers restart from snapshots",
		Setup: setup{MaxRaftState: 1000, Groups: 2}, Run: stalled,
	}, {
		Name: "TestDataRaces5A", Seeds: 4, Stalls: sim.FreeRun, Parts: rsmtest.AboutSnapshots,
		Doc:   "goroutines run freely while shards move, leaders are deposed and servers restart",
		Setup: setup{MaxRaftState: 1000, Groups: 2},
		Run:   func(st *Store) { reconfigure(st, st.admin) },
	}, {
		Name: "TestDataRaces5C", Seeds: 4, Stalls: sim.FreeRun, Run: withLateRival,
		Doc:   "goroutines run freely while rival controllers move shards",
		Parts: aboutRivals, Setup: setup{Groups: 2},
	}}
}

// stalled adds two rival controllers to the clients.
func stalled(st *Store) { reconfigure(st, st.Controller(), st.Controller()) }

// withLateRival is [stalled] with a third rival, whose changes are often out of date. Without
// stalls, that hardly happens to the others.
func withLateRival(st *Store) {
	late := st.Controller()
	late.lag = time.Second
	reconfigure(st, st.Controller(), st.Controller(), late)
}

// reconfigure has controllers move shards while clients compete for keys.
func reconfigure(st *Store, rivals ...*Controller) {
	st.AtLeastInTen(countChanges, 30)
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
