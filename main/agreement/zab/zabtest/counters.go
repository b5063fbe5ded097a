package zabtest

import (
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/zab"
)

// Names of event counters. A scenario can require a minimum count with sim.World.AtLeast, so that
// it cannot pass without exercising what it tests. The names appear in stored results.
const (
	countDiff               = string(zab.DIFF)
	countEstablishedLeaders = "established"
	countSnap               = string(zab.SNAP)
	countTrunc              = string(zab.TRUNC)
)

// countViolations names the counter of the failures of a check.
func countViolations(check sim.Check) string { return "broken: " + check.Name }
