package operator

import (
	"6.824/labrpc/labtest/sim"
	"6.824/raft/internal/property"
)

// checks has all checks that this package can report. A check that only one file makes is declared
// in that file.
var checks = sim.NewCheckSet(property.QuorumMakesProgress)
