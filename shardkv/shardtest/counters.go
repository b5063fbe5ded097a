package shardtest

// The counters of this package. Scenarios use them to require that a run has tried what it claims
// to test: see sim.World.AtLeast. Results store the names.
const (
	countAppended             = "appended"
	countBytesBetweenGroups   = "bytes between groups"
	countChanges              = "changes"
	countChangesFinishedAlone = "changes finished alone"
	countDeposedLeaders       = "deposed leaders"
	countFaults               = "faults"
	countLateCopies           = "late copies"
	countShardsMoved          = "shards moved"
	countSilentOwners         = "silent owners"
	countStruckInHandOver     = "struck in a hand-over"
	countUnclearAppends       = "unclear appends"
	countValuesChecked        = "values checked"
	countVisitors             = "visitors"
)
