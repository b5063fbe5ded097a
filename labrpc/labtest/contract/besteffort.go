package contract

// A BestEffort names the two counters of a check that must interpret the messages or the stored
// data of a user's code, which is not always possible. The lab command warns about a check that
// was skipped in some runs, and made in none.
type BestEffort struct {
	Checked string // counts the times that the check was made
	Skipped string // counts the times that the check lacked the information that it needs
}

// These belong to the checks of the sharded stores.
var (
	ShardOwners    = BestEffort{Checked: "owners checked", Skipped: "one owner: can't tell"}
	ShardLeftovers = BestEffort{Checked: "leftovers looked for", Skipped: "leftovers: can't tell"}
)

// These belong to the rules of Raft.
var (
	GrantedVotes    = bestEffortOn("granted votes")
	AcceptedEntries = bestEffortOn("accepted entries")
	DiskWrites      = bestEffortOn("disk writes")
	SavedLogs       = bestEffortOn("saved logs")
	SavedSnapshots  = bestEffortOn("saved snapshots")
)

func bestEffortOn(subject string) BestEffort {
	return BestEffort{Checked: subject + " checked", Skipped: subject + ": can't tell"}
}
