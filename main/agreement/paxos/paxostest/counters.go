package paxostest

// Names of event counters. A scenario can require a minimum count with sim.World.AtLeast, so that
// it cannot pass without exercising what it tests. The names appear in stored results.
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
