package staketest

import "fmt"

// Names of event counters. A scenario can require a minimum count with sim.World.AtLeast, so that
// it cannot pass without exercising what it tests. The names appear in stored results.
const (
	countBlocks           = "blocks"
	countChanges          = "changes"
	countDeclined         = "declined"
	countFooled           = "fooled"
	countForks            = "forks"
	countValidatorsJoined = "joined"
	countJustified        = "justified"
	countValidatorsLeft   = "left"
	countRefused          = "refused"
	countRenewals         = "renewals"
	countVotes            = "votes"
	countWithheld         = "withheld"
)

// Prefixes of per-replica counters. A counter's name is the prefix followed by the replica's name.
const (
	countEvidencePrefix   = "named by "
	countJustifiedPrefix  = "justified by "
	countLostBlocksPrefix = "lost by "
)

// countSlashed names the counter of the times that a validator was slashed.
func countSlashed(id int) string { return fmt.Sprint("slashed ", id) }
