package rsmtest

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// checks has all checks that this package can report. A check that only one file makes is declared
// in that file.
var checks = sim.NewCheckSet(
	rsmtest.CheckRaftStateStaysSmall,
	rsmtest.CheckRequestIsExecutedOnce,
	rsmtest.CheckLeaderIsElected,
	rsmtest.CheckNoUnwantedSnapshots,
)

var requestsAreAnswered = checks.Add(sim.Check{
	Name:  "requests are answered",
	Kind:  contract.Liveness,
	Paper: "Raft extended, §8",
	Act:   &sim.Act{Func: "Submit"},
})
