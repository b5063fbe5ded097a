package property

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// OneChangeOfMembersAtTime lets a leader append a configuration only once the previous
// configuration is committed (§6).
var OneChangeOfMembersAtTime = Checks.Add(sim.Check{
	Name:  "one change of the members at a time",
	Kind:  contract.Safety,
	Paper: "Raft extended, §6",
})

// MajoritiesOverlap requires any two majorities of consecutive configurations to have a server in
// common (§6, Figure 10).
var MajoritiesOverlap = Checks.Add(sim.Check{
	Name:  "majorities overlap",
	Kind:  contract.Safety,
	Paper: "Raft extended, §6 and Figure 10",
})

// LogSaysWhoMembersAre requires a server to stop using a configuration whose entry has been
// truncated from its log (§6).
var LogSaysWhoMembersAre = Checks.Add(sim.Check{
	Name:  "the log says who the members are",
	Kind:  contract.Safety,
	Paper: "Raft extended, §6",
})

// OnlyVotersStandForElection forbids a server to campaign once it knows that a configuration in
// which it has no vote is committed (Ongaro's dissertation, §4.2.1).
var OnlyVotersStandForElection = Checks.Add(sim.Check{
	Name:  "only voters stand for election",
	Kind:  contract.Safety,
	Paper: "Ongaro's dissertation, §4.2.1",
})
