package zabtest

import (
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/internal/progress"
)

// checks is the set of all checks that this package can report. A check that is used in only one
// file is declared in that file.
var checks = sim.NewCheckSet(
	progress.AllReplicasCatchUp,
	progress.LeaderWithQuorumStays,
	progress.MajorityIsEnough,
	progress.DecisionNeedsMajority,
)
