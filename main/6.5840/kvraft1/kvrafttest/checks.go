package kvrafttest

import (
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// These are all checks that this package can report.
var _ = sim.NewCheckSet(
	rsmtest.CheckOperationsAreAnswered,
	rsmtest.CheckRaftStateStaysSmall,
	rsmtest.CheckOperationsAreFast,
	rsmtest.CheckMinorityCompletesNothing,
	rsmtest.CheckCompletesAfterHealing,
	rsmtest.CheckSnapshotsAreSmall,
	rsmtest.CheckLeaderIsElected,
	rsmtest.CheckNoUnwantedSnapshots,
)
