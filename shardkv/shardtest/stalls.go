package shardtest

import (
	"fmt"
	"math/rand/v2"
	"time"

	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// stalls returns the scenarios in which goroutines stall between their critical sections.
func stalls() []scenario {
	return []scenario{{
		Name: "TestStalls", Seeds: 20, Stalls: sim.LongStalls, Setup: setup{Groups: 2},
		Run: stalled,
		Doc: "goroutines stall while shards move, leaders are deposed and servers restart",
	}, {
		Name: "TestStallsWithSnapshots", Parts: rsmtest.AboutSnapshots,
		Seeds: 20, Stalls: sim.LongStalls,
		Doc:   "goroutines stall while shards move and servers restart from snapshots",
		Setup: setup{MaxRaftState: 1000, Groups: 2}, Run: stalled,
	}, {
		Name: "TestDataRaces", Seeds: 4, Stalls: sim.FreeRun, Run: stalled,
		Doc:   "goroutines run freely while shards move, leaders are deposed and servers restart",
		Setup: setup{Groups: 2},
	}, {
		Name: "TestDataRacesWithSnapshots", Seeds: 4, Stalls: sim.FreeRun, Run: stalled,
		Doc:   "goroutines run freely while shards move and servers restart from snapshots",
		Parts: rsmtest.AboutSnapshots,
		Setup: setup{MaxRaftState: 1000, Groups: 2},
	}}
}

func stalled(st *Store) {
	const clients = 6
	st.AtLeastInTen(sim.CountOperations, 500)
	st.AtLeastInTen(countChanges, 50)
	st.Join(0, 1)
	in := map[int]bool{0: true, 1: true}
	keys := oneOfEach()
	st.ids = clients
	verifier := st.Clerk()
	rsmtest.Stalls{
		Groups: st.Groups, Clients: clients,
		Patience: func() time.Duration { return 2 * st.healthy() },
		Client: func(number int, r *rand.Rand) func(*sim.Actor) {
			if number == 0 {
				return func(a *sim.Actor) {
					st.shuffle(in)
					a.Sleep(st.ms(0, 250))
				}
			}
			ck := st.clerk(number)
			writes := 0
			return func(*sim.Actor) {
				if key := keys[r.IntN(len(keys))]; r.IntN(2) == 0 {
					ck.Get(key)
				} else {
					writes++
					ck.Append(key, fmt.Sprintf("%d.%d ", number, writes))
				}
			}
		},
		Verify: func(*sim.Actor) {
			for _, g := range st.all() {
				if !in[g] {
					st.Join(g)
					in[g] = true
				}
			}
			config := st.Config()
			written := map[int]bool{}
			for _, key := range keys {
				verifier.Get(key)
				if gid := config.Shards[shardOf(key)]; !written[gid] {
					written[gid] = true
					verifier.Append(key, "!")
				}
			}
		},
	}.Run(st.World)
}
