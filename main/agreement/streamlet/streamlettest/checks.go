package streamlettest

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// checks has all checks that this package can report. A check that only one file makes is declared
// in that file.
var checks = sim.NewCheckSet()

var (
	oneVotePerEpoch = checks.Add(sim.Check{
		Name:  "one vote per epoch",
		Kind:  contract.Safety,
		Paper: "§3",
	})
	twoThirdsNotarizeBlock = checks.Add(sim.Check{
		Name:  "two thirds notarize a block",
		Kind:  contract.Safety,
		Paper: "§3",
	})
)
