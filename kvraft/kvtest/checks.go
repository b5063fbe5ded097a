package kvtest

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// checks has all checks that this package can report. A check that only one file makes is declared
// in that file.
var checks = sim.NewCheckSet(
	rsmtest.CheckClientReadsWhatWasWritten,
	rsmtest.CheckOperationsAreAnswered,
	rsmtest.CheckRaftStateStaysSmall,
	rsmtest.CheckOperationsAreFast,
	rsmtest.CheckMinorityCompletesNothing,
	rsmtest.CheckCompletesAfterHealing,
	rsmtest.CheckSnapshotsAreSmall,
	rsmtest.CheckWriteHappensOnce,
	rsmtest.CheckLockIsUsable,
	rsmtest.CheckServersCanBeReplaced,
	rsmtest.CheckRequestIsExecutedOnce,
	rsmtest.CheckLockHasOneHolder,
	rsmtest.CheckLeaderIsElected,
	rsmtest.CheckSessionInUseIsKept,
	rsmtest.CheckNoUnwantedSnapshots,
)

var (
	contextEndsOperation = checks.Add(sim.Check{
		Name: "a context ends an operation",
		Kind: contract.Liveness,
	})
	scansAreInOrder = checks.Add(sim.Check{
		Name: "scans are in order",
		Kind: contract.Safety,
	})
)
