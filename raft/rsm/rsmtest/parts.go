package rsmtest

import "6.824/labrpc/labtest/contract"

// The parts that a service's scenario declares if it is about restarts, or about snapshots: see
// labtest.Scenario. Snapshots need persistence, since they fall due by the saved state's size.
var (
	AboutRestarts  = []contract.Part{contract.Persistence}
	AboutSnapshots = []contract.Part{contract.Persistence, contract.Snapshots}
)
