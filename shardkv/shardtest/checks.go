package shardtest

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// checks has all checks that this package can report. A check that only one file makes is declared
// in that file.
var checks = sim.NewCheckSet(
	rsmtest.CheckClientReadsWhatWasWritten,
	rsmtest.CheckRaftStateStaysSmall,
	rsmtest.CheckWriteHappensOnce,
	rsmtest.CheckLockIsUsable,
	rsmtest.CheckServersCanBeReplaced,
	rsmtest.CheckLeaderIsElected,
	rsmtest.CheckGroupServersAgree,
	rsmtest.CheckSessionInUseIsKept,
	rsmtest.CheckNoUnwantedSnapshots,
	rsmtest.CheckConfigurationsNeverChange,
)

var (
	movedShardsAreDeleted = checks.Add(sim.Check{
		Name: "groups delete what they have handed over",
		Kind: contract.Space,
	})
	shardsAreBalanced = checks.Add(sim.Check{
		Name: "shards are balanced",
		Kind: contract.Safety,
	})
	unmovedShardsAreServed = checks.Add(sim.Check{
		Name: "shards that don't move are served throughout",
		Kind: contract.Liveness,
	})
	everyOperationIsAnswered = checks.Add(sim.Check{
		Name:  "every operation is answered",
		Kind:  contract.Liveness,
		Paper: "Raft extended, §8",
	})
	noTwoGroupsServeOneShard = checks.Add(sim.Check{
		Name:  "no two groups serve one shard",
		Kind:  contract.Safety,
		Facts: []contract.Fact{contract.FactServedWithoutShard},
	})
)
