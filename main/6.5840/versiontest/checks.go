package versiontest

import (
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// checks has all checks that this package can report. A check that only one file makes is declared
// in that file.
var checks = sim.NewCheckSet(rsmtest.CheckOperationsAreAnswered)
