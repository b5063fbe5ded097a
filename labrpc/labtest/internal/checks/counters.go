package checks

// Names of counters that flag ineffective faults. A fault cannot have its full effect if it
// targets a facility, such as the disk, that the code under test never uses. The corresponding
// counter is then 1 for that run.
const (
	// ClockUnused means that clocks were skewed, but no code used its machine's clock.
	ClockUnused = "faults of an unused clock"
	// GateUnused means that machines were paused, but no code called Process.Gate, which blocks
	// during a pause.
	GateUnused = "pauses without a gate"
	// DiskUnused means that disks had faults, but no code used its machine's disk.
	DiskUnused = "faults of an unused disk"
	// PeersUnused means that a fault gave a machine a wrong list of peers, but no code called
	// Process.Peers.
	PeersUnused = "faults of an unused list of peers"
)

// Names of counters for runs with extra faults, which the user adds with the flag -lab.inject. The
// counters classify how much work a run completed despite those faults. In a run that passes,
// exactly one of them is 1.
const (
	// RanOwnSteps means that the scenario ran to its end.
	RanOwnSteps = "runs with all their own steps"
	// RanOnlyLoad means that the scenario stopped early, and only the suite's standard client
	// workload, if any, continued.
	RanOnlyLoad = "runs cut short for the standard load"
	// RanUnstruck means that no fault has had an effect.
	RanUnstruck = "runs in which no added fault struck"
	// RanNothing means that no work was completed during the faults.
	RanNothing = "runs that did nothing under the added faults"
	// RanUnproven means that the run ended without verifying that the system makes progress again
	// after the faults.
	RanUnproven = "runs without a check of progress"
)

// Prefixes of the counters for a user's faults that never happened, one for each reason. The rest
// of a counter's name is the fault.
const (
	MissedTime        = "fault after the end: "
	MissedEvent       = "fault without its event: "
	MissedRole        = "fault without its role: "
	MissedName        = "fault without its machine: "
	MissedEffect      = "fault without an effect: "
	MissedMessages    = "fault without a message: "
	MissedWrites      = "fault without a write: "
	MissedClock       = "fault without a clock: "
	MissedSpared      = "fault on a spared machine: "
	MissedOthers      = "fault without other servers: "
	MissedPersistence = "fault without persistence: "
	MissedMethod      = "fault without its RPC: "
)

// Prefixes of the counters for a user's faults that had an effect. The rest is the fault, too.
const (
	Struck           = "strikes of "
	Victim           = "victim of " // the detail is a machine or a client
	AffectedMessages = "messages affected by "
	AffectedWrites   = "writes affected by "
)

// Called is the prefix of a counter for each RPC of a run that has a [MissedMethod].
const Called = "runs with the RPC "

// Detail separates a fault from a detail, in the name of a counter.
const Detail = "\t"
