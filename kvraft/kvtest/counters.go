package kvtest

// The counters of this package. Scenarios use them to require that a run has tried what it claims
// to test: see sim.World.AtLeast. Results store the names.
const (
	countAskedAfterSnapshot    = "asked again after a snapshot"
	countAskedAgain            = "asked again"
	countBytesOfClient         = "bytes of the client"
	countClientsCrashed        = "clients crashed"
	countConflicts             = "conflicts"
	countCrashedBeforeAnswer   = "crashed before the answer"
	countCrashedInWrite        = "crashed in a write"
	countFaults                = "faults"
	countIncrements            = "increments"
	countLateAcknowledgments   = "late acknowledgments"
	countLostCommands          = "lost commands"
	countPartitions            = "partitions"
	countReadsAtOneServer      = "reads at one server"
	countRecovered             = "recovered"
	countReturnedInTime        = "returned in time"
	countRoundsWritten         = "rounds written"
	countScans                 = "scans"
	countSnapshotsSaved        = "snapshots saved"
	countSnapshotsSent         = "snapshots sent, by an RPC with Snap in its name"
	countUnclearAppends        = "unclear appends"
	countUnclearOperations     = "unclear operations"
	countWaitedAtDeposedLeader = "waited at a deposed leader"
)

// CountSections names the counter of the critical sections that [Holder.Section] has completed.
const CountSections = "sections"
