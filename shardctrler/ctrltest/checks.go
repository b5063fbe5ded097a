package ctrltest

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// checks has all checks that this package can report. A check that only one file makes is declared
// in that file.
var checks = sim.NewCheckSet(
	rsmtest.CheckLeaderIsElected,
	rsmtest.CheckConfigurationsNeverChange,
)

var (
	asFewShardsAsPossibleMove = checks.Add(sim.Check{
		Name:           "as few shards as possible move",
		Kind:           contract.Cost,
		UnderAnyFaults: true,
	})
	moveMovesOneShard = checks.Add(sim.Check{
		Name: "a move moves one shard",
		Kind: contract.Safety,
	})
	firstConfigIsZero = checks.Add(sim.Check{
		Name: "the first configuration has number 0",
		Kind: contract.Safety,
	})
	serversAgreeOnConfigs = checks.Add(sim.Check{
		Name: "all servers have the same configurations",
		Kind: contract.Safety,
	})
	querySeesEarlierChanges = checks.Add(sim.Check{
		Name:  "a query sees every change that was made before",
		Kind:  contract.Safety,
		Paper: "Raft extended, §8",
	})
	answeredIsCarriedOut = checks.Add(sim.Check{
		Name:  "a request that is answered is carried out",
		Kind:  contract.Safety,
		Paper: "Raft extended, §8",
	})
	oneConfigPerRequest = checks.Add(sim.Check{
		Name: "each request makes one configuration",
		Kind: contract.Safety,
	})
)
