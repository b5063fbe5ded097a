package property

import (
	"regexp"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// OnlyLeaderInstalls allows only an elected leader to send InstallSnapshot (§7, Figure 13). Unlike
// [OnlyLeaderAppends], it is about liveness: a snapshot has only committed entries, so it is safe
// to install whoever sends it.
var OnlyLeaderInstalls = Checks.Add(sim.Check{
	Name:  "only the leader sends InstallSnapshot",
	Kind:  contract.Liveness,
	Paper: "Raft extended, §7 and Figure 13",
	Facts: []contract.Fact{contract.FactLedWithoutElection},
	Act:   &sim.Act{Fields: []*regexp.Regexp{RoleField, TermField}},
})

// SnapshotReplacesConflicts requires a server that installs a snapshot to discard its whole log,
// unless the log has the snapshot's last entry (Figure 13, steps 6 and 7).
var SnapshotReplacesConflicts = Checks.Add(sim.Check{
	Name:  "a snapshot replaces what conflicts with it",
	Kind:  contract.Safety,
	Paper: "Raft extended, §7 and Figure 13, 7",
	Facts: []contract.Fact{contract.FactConflictingTailKept},
	Act:   &sim.Act{Fields: []*regexp.Regexp{LogField, SaveCall}, Save: true},
})

// KeptConflictingLog describes a violation of [SnapshotReplacesConflicts]. index and term identify
// the last entry of the snapshot.
func KeptConflictingLog(server string, index, term int) contract.Message {
	return contract.Say("%s has installed a snapshot that ends with %v. Its log does not have "+
		"that entry, so it must discard the whole log, but it has kept entries.",
		server, Entry(index, term))
}

// SnapshotMovesForward forbids Raft to give its service a snapshot that is older than what the
// service has applied (§7).
var SnapshotMovesForward = Checks.Add(sim.Check{
	Name:  "a snapshot does not take the service back",
	Kind:  contract.Safety,
	Paper: "Raft extended, §7",
	Act:   &sim.Act{Channel: true, Fields: []*regexp.Regexp{AppliedField}},
})

// AppliedOldSnapshot describes a violation of [SnapshotMovesForward].
func AppliedOldSnapshot(server string, appliedIndex, snapshotIndex int) contract.Message {
	return contract.Say("%s had applied index %d and then got a snapshot that ends at index %d.",
		server, appliedIndex, snapshotIndex)
}

// SnapshotMatchesApplied requires a snapshot to hold exactly the commands up to its index (§7).
var SnapshotMatchesApplied = Checks.Add(sim.Check{
	Name:  "a snapshot stands for what was applied",
	Kind:  contract.Safety,
	Paper: "Raft extended, §7",
})

// SnapshotIsCommitted requires a snapshot to end with a committed entry (§7).
var SnapshotIsCommitted = Checks.Add(sim.Check{
	Name:  "a snapshot is of committed entries",
	Kind:  contract.Safety,
	Paper: "Raft extended, §7",
})

// IndicesAreOrdered requires the snapshot and lastApplied not to pass commitIndex, and commitIndex
// not to pass the end of the log (Figure 2, §7).
var IndicesAreOrdered = Checks.Add(sim.Check{
	Name:  "snapshot ≤ committed ≤ in the log",
	Kind:  contract.Safety,
	Paper: "Raft extended, Figure 2 and §7",
})
