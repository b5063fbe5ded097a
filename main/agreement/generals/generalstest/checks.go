package generalstest

import (
	"6.824/labrpc/labtest/sim"
)

// checks has all checks that this package can report. A check that only one file makes is declared
// in that file.
var checks = sim.NewCheckSet()
