package staketest

import "fmt"

// The counters of this package. Scenarios use them to require that a run has tried what it claims
// to test: see sim.World.AtLeast. Results store the names.
const (
	countBlocks    = "blocks"
	countChanges   = "changes"
	countDeclined  = "declined"
	countFooled    = "fooled"
	countForks     = "forks"
	countJoined    = "joined"
	countJustified = "justified"
	countLeft      = "left"
	countRefused   = "refused"
	countRenewals  = "renewals"
	countVotes     = "votes"
	countWithheld  = "withheld"
)

// These begin the names of counters that end with the name of a replica.
const (
	countNamedBy     = "named by "
	countJustifiedBy = "justified by "
	countLostBy      = "lost by "
)

// countSlashed names the counter of the times that a validator was slashed.
func countSlashed(id int) string { return fmt.Sprint("slashed ", id) }
