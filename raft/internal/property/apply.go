package property

import (
	"regexp"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// StateMachineSafety forbids two servers to apply different commands at one index (Figure 3,
// §5.4.3).
var StateMachineSafety = Checks.Add(sim.Check{
	Name:  "State Machine Safety",
	Kind:  contract.Safety,
	Paper: "Raft extended, Figure 3 and §5.4.3",
	Act:   &sim.Act{Channel: true, Fields: []*regexp.Regexp{LogField, CommitField}},
})

// OnlyCommittedIsApplied forbids a server to apply an entry before it is committed (§5.3).
var OnlyCommittedIsApplied = Checks.Add(sim.Check{
	Name:  "only what is committed is applied",
	Kind:  contract.Safety,
	Paper: "Raft extended, §5.3",
})

// EntriesAreAppliedInOrder requires a server to apply each entry once, without gaps (§5.3, Figure
// 2).
var EntriesAreAppliedInOrder = Checks.Add(sim.Check{
	Name:  "entries are applied in order",
	Kind:  contract.Safety,
	Paper: "Raft extended, §5.3 and Figure 2",
	Act:   &sim.Act{Channel: true, Fields: []*regexp.Regexp{AppliedField}},
})

// AppliedOutOfOrder describes a violation of [EntriesAreAppliedInOrder].
func AppliedOutOfOrder(server string, index int, command any, previousIndex int) contract.Message {
	if previousIndex == 0 {
		return contract.Say("%s has applied index %d (%v) first. A server must apply every entry "+
			"once, in log order, from index 1.", server, index, ShortCommand(command))
	}
	return contract.Say(
		"%s has applied index %d (%v) after index %d. A server must apply every entry once, in "+
			"log order, from index 1.", server, index, ShortCommand(command), previousIndex)
}
