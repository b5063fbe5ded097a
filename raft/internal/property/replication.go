package property

import (
	"regexp"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// OnlyLeaderAppends allows only one server to send AppendEntries in a term (Figure 2, §5.2).
var OnlyLeaderAppends = Checks.Add(sim.Check{
	Name:  "only the leader sends AppendEntries",
	Kind:  contract.Safety,
	Paper: "Raft extended, Figure 2 and §5.2",
	Act:   &sim.Act{Fields: []*regexp.Regexp{RoleField, TermField}},
})

// OnlyLeaderCreatesEntries requires each entry to originate at the leader of its term, so that an
// index and a term identify one command (§5.3).
var OnlyLeaderCreatesEntries = Checks.Add(sim.Check{
	Name:  "only a term's leader creates its entries",
	Kind:  contract.Safety,
	Paper: "Raft extended, §5.3",
})

// LeaderAppendOnly forbids a leader to overwrite or delete entries in its log (Figure 3, §5.3).
var LeaderAppendOnly = Checks.Add(sim.Check{
	Name:  "Leader Append-Only",
	Kind:  contract.Safety,
	Paper: "Raft extended, Figure 3 and §5.3",
})

// LogMatching requires two logs that share an entry to be identical up to that entry (Figure 3,
// §5.3).
var LogMatching = Checks.Add(sim.Check{
	Name:  "Log Matching",
	Kind:  contract.Safety,
	Paper: "Raft extended, Figure 3 and §5.3",
})

// LeaderSendsOwnLog is what messages can show of [LeaderAppendOnly] and [LogMatching]: all entries
// that a leader sends must fit into one log, which has no entry of a later term than the leader's.
var LeaderSendsOwnLog = Checks.Add(sim.Check{
	Name:  "a leader sends its own log",
	Kind:  contract.Safety,
	Paper: "Raft extended, Figure 3 and §5.3",
	Act:   &sim.Act{Fields: []*regexp.Regexp{LogField, TermField}},
})
