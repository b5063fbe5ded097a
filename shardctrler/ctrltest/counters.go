package ctrltest

// The counters of this package. Scenarios use them to require that a run has tried what it claims
// to test: see sim.World.AtLeast. Results store the names.
const (
	countAbandonedRequests = "abandoned requests"
	countChanges           = "changes"
	countDeposedLeaders    = "deposed leaders"
	countFaults            = "faults"
	countMovesDone         = "moves done"
	countRebalanced        = "rebalanced"
	countUnclearMoves      = "unclear moves"
)
