package pbfttest

// The counters of this package. Scenarios use them to require that a run has tried what it claims
// to test: see sim.World.AtLeast. Results store the names.
const (
	countFastReads         = "fast reads"
	countNewViews          = "new views"
	countStableCheckpoints = "stable checkpoints"
	countStateTransfers    = "state transfers"
)
