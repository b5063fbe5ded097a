package kvrafttest

import (
	"6.824/labrpc/labtest/sim"
	replicas "6.824/raft/rsm/rsmtest"
)

// stalls returns the scenarios in which goroutines stall between their critical sections.
func stalls() []scenario {
	return []scenario{{
		Name: "TestStalls", Paper: "§8", Seeds: 24, Stalls: sim.LongStalls, Run: stalled,
		Doc: "goroutines stall while leaders are deposed and servers restart",
	}, {
		Name: "TestStallsWithSnapshots", Parts: replicas.AboutSnapshots,
		Paper: "§7, §8", Seeds: 24, Stalls: sim.LongStalls,
		Doc:   "goroutines stall while leaders are deposed and servers restart from snapshots",
		Setup: setup{MaxRaftState: 400}, Run: stalled,
	}, {
		Name: "TestDataRaces4B", Seeds: 4, Stalls: sim.FreeRun, Run: stalled,
		Doc: "goroutines run freely while leaders are deposed and servers restart",
	}, {
		Name: "TestDataRaces4C", Seeds: 4, Stalls: sim.FreeRun, Run: stalled,
		Doc: "goroutines run freely while leaders are deposed " +
			"and servers restart from snapshots", Parts: replicas.AboutSnapshots,
		Setup: setup{MaxRaftState: 400},
	}}
}

func stalled(s *Store) { s.Stalls([]string{"a", "b", "c"}, s.Replicas).Run(s.Clients.World) }
