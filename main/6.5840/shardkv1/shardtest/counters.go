package shardtest

// The counters of this package. Scenarios use them to require that a run has tried what it claims
// to test: see sim.World.AtLeast. Results store the names.
const (
	countChanges = "changes"
	countCutOff  = "cut off"
	countReads   = "reads"
)
