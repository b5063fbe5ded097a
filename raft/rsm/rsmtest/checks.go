package rsmtest

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// checks has all checks that this package can report. A check that only one file makes is declared
// in that file.
var checks = sim.NewCheckSet()

var (
	replicasApplySameOperations = checks.Add(sim.Check{
		Name:  "replicas apply the same operations",
		Kind:  contract.Safety,
		Paper: "Raft extended, §5.4.3",
	})
	readSeesEarlierWrites = checks.Add(sim.Check{
		Name:  "a read sees all that was answered before",
		Kind:  contract.Safety,
		Paper: "Ongaro's dissertation, §6.4",
	})
)
