package pbfttest

// Names of event counters. A scenario can require a minimum count with sim.World.AtLeast, so that
// it cannot pass without exercising what it tests. The names appear in stored results.
const (
	countFastReads         = "fast reads"
	countNewViews          = "new views"
	countStableCheckpoints = "stable checkpoints"
	countStateTransfers    = "state transfers"
)
