package checks

// These counters are 1 in a run whose faults needed a facility that no machine's code has used.
const (
	ClockUnused = "faults of an unused clock"
	GateUnused  = "pauses without a gate"
	DiskUnused  = "faults of an unused disk"
	PeersUnused = "faults of an unused list of peers"
)

// One of these counters is 1 in a run with added faults that has not failed.
const (
	RanOwnSteps = "runs with all their own steps"
	RanOnlyLoad = "runs cut short for the standard load"
	RanNothing  = "runs that did nothing under the added faults"
	RanUnproven = "runs without a check of progress"
)
