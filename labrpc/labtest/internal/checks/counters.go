package checks

// Each of these counters is 1 in a run in which a fault could not have its full effect, because it
// targeted a facility of the simulated machines that the code under test never used.
const (
	// ClockUnused means that clocks were skewed, but no code used its machine's clock.
	ClockUnused = "faults of an unused clock"
	// GateUnused means that machines were paused, but no code called Process.Gate, which blocks
	// during a pause.
	GateUnused = "pauses without a gate"
	// DiskUnused means that disks had faults, but no code used its machine's disk.
	DiskUnused = "faults of an unused disk"
	// PeersUnused means that a list of peers was falsified, but no code called Process.Peers.
	PeersUnused = "faults of an unused list of peers"
)

// These counters classify how much of a run was completed under the faults added with -lab.inject.
// Exactly one of them is 1 in each such run that has not failed.
const (
	// RanOwnSteps means that the scenario ran to its end.
	RanOwnSteps = "runs with all their own steps"
	// RanOnlyLoad means that the scenario stopped early, and only the suite's standard client
	// workload, if any, continued.
	RanOnlyLoad = "runs cut short for the standard load"
	// RanNothing means that no work was completed during the faults.
	RanNothing = "runs that did nothing under the added faults"
	// RanUnproven means that no liveness check was completed after the faults.
	RanUnproven = "runs without a check of progress"
)
