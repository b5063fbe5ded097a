package shardtest

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// checks has all checks that this package can report. A check that only one file makes is declared
// in that file.
var checks = sim.NewCheckSet(
	rsmtest.CheckOperationsAreAnswered,
	rsmtest.CheckGroupServersAgree,
)

var (
	configIsAsStored = checks.Add(sim.Check{
		Name: "a configuration is what was stored",
		Kind: contract.Safety,
	})
	changeEnds = checks.Add(sim.Check{
		Name: "a change ends",
		Kind: contract.Liveness,
	})
	movedShardsAreDeleted = checks.Add(sim.Check{
		Name: "groups delete what they have given away",
		Kind: contract.Space,
	})
	changeWaitsForAllGroups = checks.Add(sim.Check{
		Name: "a change waits for all groups",
		Kind: contract.Safety,
	})
	newControllerRecovers = checks.Add(sim.Check{
		Name: "a new controller completes every change",
		Kind: contract.Liveness,
	})
	oneGroupServesShard = checks.Add(sim.Check{
		Name:  "one group serves a shard",
		Kind:  contract.Safety,
		Facts: []contract.Fact{contract.FactServedWithoutShard},
	})
)
