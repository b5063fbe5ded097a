package rsmtest

import (
	"regexp"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/internal/property"
)

// These checks are shared by the suites that build on this package.
var (
	CheckClientReadsWhatWasWritten = sim.Check{
		Name:  "a client reads what was written",
		Kind:  contract.Safety,
		Paper: "Raft extended, §8",
	}
	CheckOperationsAreAnswered = sim.Check{
		Name: "operations are answered",
		Kind: contract.Liveness,
	}
	CheckRaftStateStaysSmall = checks.Add(sim.Check{
		Name:  "snapshots keep the Raft state small",
		Kind:  contract.Space,
		Paper: "Raft extended, §7",
		Act:   &sim.Act{Fields: []*regexp.Regexp{regexp.MustCompile(`^Snapshot$`)}},
	})
	CheckOperationsAreFast = sim.Check{
		Name:  "operations are fast",
		Kind:  contract.Cost,
		Paper: "the course's TestSpeed",
	}
	CheckMinorityCompletesNothing = sim.Check{
		Name:  "nothing is completed in a minority",
		Kind:  contract.Safety,
		Paper: "Raft extended, §5.2",
	}
	CheckCompletesAfterHealing = sim.Check{
		Name:  "waiting operations are completed when the network heals",
		Kind:  contract.Liveness,
		Paper: "Raft extended, §8",
	}
	CheckSnapshotsAreSmall = sim.Check{
		Name:  "snapshots are no larger than the state",
		Kind:  contract.Space,
		Paper: "Raft extended, §7",
	}
	CheckWriteHappensOnce = checks.Add(sim.Check{
		Name: "a write happens once",
		Kind: contract.Safety,
	})
	CheckLockIsUsable = sim.Check{
		Name: "a lock can be acquired and released",
		Kind: contract.Liveness,
	}
	CheckServersCanBeReplaced = sim.Check{
		Name:  "servers can be replaced",
		Kind:  contract.Liveness,
		Paper: "Raft extended, §6",
	}
	CheckRequestIsExecutedOnce = sim.Check{
		Name:  "a request is executed once",
		Kind:  contract.Safety,
		Paper: "Raft extended, §8; Ongaro's dissertation, §6.3",
	}
	CheckLockHasOneHolder = sim.Check{
		Name: "a lock has one holder",
		Kind: contract.Safety,
	}
	CheckLeaderIsElected   = checks.Add(property.LeaderIsElected)
	CheckGroupServersAgree = sim.Check{
		Name: "the servers of a group go through the same states",
		Kind: contract.Safety,
	}
	CheckSessionInUseIsKept = checks.Add(sim.Check{
		Name:  "a session in use is kept",
		Kind:  contract.Safety,
		Paper: "Ongaro's dissertation, §6.3",
	})
	CheckNoUnwantedSnapshots = checks.Add(sim.Check{
		Name: "no snapshots when there should be none",
		Kind: contract.Space,
		Act:  &sim.Act{Func: "Snapshot"},
	})
	CheckConfigurationsNeverChange = sim.Check{
		Name: "configurations never change",
		Kind: contract.Safety,
	}
)
