package streamlettest

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// checks is the set of all checks that this package can report. A check that is used in only one
// file is declared in that file.
var checks = sim.NewCheckSet()

var (
	oneVotePerEpoch = checks.Add(sim.Check{
		Name:  "one vote per epoch",
		Kind:  contract.Safety,
		Paper: "Streamlet, §3",
	})
	notarizationNeedsQuorum = checks.Add(sim.Check{
		Name:  "two thirds notarize a block",
		Kind:  contract.Safety,
		Paper: "Streamlet, §3",
	})
)
