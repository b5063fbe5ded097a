package contract

// A BestEffort names the two counters of a best-effort check. Such a check has to decode the
// messages or stored data of the code under test. The check is skipped if the format is not
// recognized. The lab command warns about a check that was always skipped.
type BestEffort struct {
	Checked string // the counter that is incremented when the check is made
	Skipped string // the counter that is incremented when the check is skipped
}

// The best-effort checks of the sharded key/value stores. ShardOwners checks that each shard has
// one owner. ShardLeftovers checks that a shard's former owners delete their copies.
var (
	ShardOwners    = BestEffort{Checked: "owners checked", Skipped: "one owner: can't tell"}
	ShardLeftovers = BestEffort{Checked: "leftovers looked for", Skipped: "leftovers: can't tell"}
)

// The best-effort checks of Raft, named after the data that they inspect.
var (
	GrantedVotes    = bestEffortOn("granted votes")
	AcceptedEntries = bestEffortOn("accepted entries")
	DiskWrites      = bestEffortOn("disk writes")
	SavedLogs       = bestEffortOn("saved logs")
	SavedSnapshots  = bestEffortOn("saved snapshots")
)

// bestEffortOn derives the names of both counters from the subject of a check.
func bestEffortOn(subject string) BestEffort {
	return BestEffort{Checked: subject + " checked", Skipped: subject + ": can't tell"}
}
