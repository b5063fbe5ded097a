package rsmtest

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// The parts that a service's scenario declares if it is about restarts, or about snapshots: see
// labtest.Scenario. Snapshots need persistence, since they fall due by the saved state's size.
var (
	AboutRestarts  = []contract.Part{contract.Persistence}
	AboutSnapshots = []contract.Part{contract.Persistence, contract.Snapshots}
)

// MaxRaftState returns the maxraftstate to start a server with: limit, or -1 in a run that does
// without snapshots.
func MaxRaftState(w *sim.World, limit int) int {
	if w.Lacks(contract.Snapshots) {
		return -1
	}
	return limit
}
