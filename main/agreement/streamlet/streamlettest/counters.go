package streamlettest

// The counters of this package. Scenarios use them to require that a run has tried what it claims
// to test: see sim.World.AtLeast. Results store the names.
const (
	countNotarized = "notarized"
	countOffered   = "offered"
)
