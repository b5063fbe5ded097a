// Package property declares the rules of Raft that the suites check, each once. Package invariant
// checks them on a Raft that reports its state, and package rules on any other Raft.
//
// If more than one place can make the same observation, a function beside the check puts it into
// words, so that a bug reads the same whichever place finds it. Each such sentence names the faulty
// server first: package rafttest quotes the code of the first server that a sentence names.
//
// Sections and figures are those of the extended version of the Raft paper.
package property

import (
	"fmt"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// Checks has all checks of this package.
var Checks = sim.NewCheckSet()

// ReportsFitTogether requires the transitions that a Raft reports to be consistent with each
// other. It is not a rule of the paper, but package invariant needs it to check the rules.
var ReportsFitTogether = Checks.Add(sim.Check{
	Name: "reports fit together",
	Kind: contract.Safety,
})

// ByName adapts fail to the public callback of package invariant, which passes a check of this
// package by its name and paper.
func ByName(
	fail func(check sim.Check, format string, args ...any),
) func(name, paper, format string, args ...any) {
	return func(name, paper, format string, args ...any) {
		check, ok := Checks.Lookup(name)
		if !ok {
			panic(fmt.Sprintf("property: the check %q is not declared", name))
		}
		fail(check.Citing(paper), format, args...)
	}
}
