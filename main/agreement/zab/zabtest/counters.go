package zabtest

import (
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/zab"
)

// The counters of this package. Scenarios use them to require that a run has tried what it claims
// to test: see sim.World.AtLeast. Results store the names.
const (
	countDiff        = string(zab.DIFF)
	countEstablished = "established"
	countSnap        = string(zab.SNAP)
	countTrunc       = string(zab.TRUNC)
)

// countBroken names the counter of the failures of a check.
func countBroken(check sim.Check) string { return "broken: " + check.Name }
