package versiontest

// The counters of this package. Scenarios use them to require that a run has tried what it claims
// to test: see sim.World.AtLeast. Results store the names.
const (
	countConflicts  = "conflicts"
	countUnanswered = "unanswered"
)

// CountMaybe names the counter of the puts that have returned ErrMaybe.
const CountMaybe = "maybe"
