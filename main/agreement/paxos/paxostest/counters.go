package paxostest

// The counters of this package. Scenarios use them to require that a run has tried what it claims
// to test: see sim.World.AtLeast. Results store the names.
const (
	countBallots          = "ballots"
	countChosen           = "chosen"
	countInstalled        = "installed"
	countLeaders          = "leaders"
	countNoOps            = "no-ops"
	countRivals           = "rivals"
	countSnapshots        = "snapshots"
	countStalled          = "stalled"
	countTwoValuesChosen  = "two values chosen"
	countUndecidedBallots = "undecided ballots"
)
