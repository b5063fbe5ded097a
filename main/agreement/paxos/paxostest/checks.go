package paxostest

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/internal/progress"
)

// checks is the set of all checks that this package can report. A check that is used in only one
// file is declared in that file.
var checks = sim.NewCheckSet(
	progress.LeadersLeaveNoGaps,
	progress.LeaderEmerges,
	progress.AllLearnChosenValue,
	progress.HalfOfServersCannotDecide,
	progress.MajorityDecides,
)

var votesSurviveCrashes = checks.Add(sim.Check{
	Name:  "votes survive crashes",
	Kind:  contract.Safety,
	Paper: "Paxos Made Simple, §2.5",
})
