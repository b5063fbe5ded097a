// Package progress declares the checks of the protocols' suites that are about progress: when a
// protocol must decide, and when it must not. Package agreetest knows their classes by name, for
// the suites that users have derived from ours.
package progress

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// Checks is the set of the checks below.
var Checks = sim.NewCheckSet()

// Each check's Name states the property that must hold.
var (
	AllReplicasCatchUp = Checks.Add(sim.Check{
		Name:  "all replicas catch up",
		Kind:  contract.Liveness,
		Paper: "Zab, step ℓ.3.3",
	})
	MissedBlocksAreFetched = Checks.Add(sim.Check{
		Name:  "replicas get the blocks that they missed",
		Kind:  contract.Liveness,
		Paper: "Casper FFG, §2.2",
	})
	LeadersLeaveNoGaps = Checks.Add(sim.Check{
		Name:  "leaders leave no gaps",
		Kind:  contract.Liveness,
		Paper: "Paxos Made Simple, §3",
	})
	LeaderEmerges = Checks.Add(sim.Check{
		Name:  "somebody tries to lead until somebody leads",
		Kind:  contract.Liveness,
		Paper: "Paxos Made Simple, §2.4",
	})
	AllLearnChosenValue = Checks.Add(sim.Check{
		Name:  "every server learns what is chosen",
		Kind:  contract.Liveness,
		Paper: "Paxos Made Simple, §2.3",
	})
	HalfOfServersCannotDecide = Checks.Add(sim.Check{
		Name:     "half of the servers can't decide",
		Kind:     contract.Safety,
		Paper:    "Paxos Made Simple, §2.2",
		Scripted: true,
	})
	MajorityDecides = Checks.Add(sim.Check{
		Name:  "a majority decides",
		Kind:  contract.Liveness,
		Paper: "Paxos Made Simple, §2.4",
	})
	NoClientStarves = Checks.Add(sim.Check{
		Name:  "a primary can't let one client wait for ever",
		Kind:  contract.Liveness,
		Paper: "PBFT §4.5.2",
	})
	NewViewIsAccepted = Checks.Add(sim.Check{
		Name:  "a correct primary's new view convinces all",
		Kind:  contract.Liveness,
		Paper: "PBFT §4.4",
	})
	FinalityGoesOn = Checks.Add(sim.Check{
		Name:  "finality goes on",
		Kind:  contract.Liveness,
		Paper: "Casper FFG, Theorem 2",
	})
	LiarsLoseDeposits = Checks.Add(sim.Check{
		Name:  "liars lose their deposits",
		Kind:  contract.Liveness,
		Paper: "Casper FFG, §2",
	})
	FinalityNeedsTwoThirds = Checks.Add(sim.Check{
		Name:     "finality needs two thirds of the stake",
		Kind:     contract.Safety,
		Paper:    "Casper FFG, §2",
		Scripted: true,
	})
	ChainGrowsWithoutFinality = Checks.Add(sim.Check{
		Name:  "the chain grows without finality",
		Kind:  contract.Liveness,
		Paper: "Casper FFG, §2.2",
	})
	EvidencePoolsNameCulprits = Checks.Add(sim.Check{
		Name:  "the evidence pools name the culprits",
		Kind:  contract.Liveness,
		Paper: "Casper FFG, Theorem 1",
	})
	DeepBlocksStay = Checks.Add(sim.Check{
		Name:     "blocks that are deep in the chain stay",
		Kind:     contract.Safety,
		Scripted: true,
	})
	ChangeIsPassedOnOnce = Checks.Add(sim.Check{
		Name: "a change is passed on once",
		Kind: contract.Cost,
	})
	LeaderWithQuorumStays = Checks.Add(sim.Check{
		Name:  "a leader with a quorum stays",
		Kind:  contract.Liveness,
		Paper: "Zab, step ℓ.3.3",
	})
	MajorityIsEnough = Checks.Add(sim.Check{
		Name:  "a majority is enough",
		Kind:  contract.Liveness,
		Paper: "Zab, quorums",
	})
	DecisionNeedsMajority = Checks.Add(sim.Check{
		Name:     "nobody decides without a majority",
		Kind:     contract.Safety,
		Paper:    "Zab, quorums",
		Scripted: true,
	})
)
