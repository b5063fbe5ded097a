package shrink

import (
	"fmt"
	"maps"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

// A Case is a reproducible description of a failing run. It identifies the scenario, the seed and
// the failed check, and has a plan with the faults to inject.
//
// A case is "played" if [sim.Plan.Played] is set. Its plan then lists all faults and client
// operations. Otherwise the scenario's own code drives the clients, and may cause further faults.
type Case struct {
	Suite, Scenario string
	Package         string // directory of the tests, relative to the module's root: "./raft"
	Test            string // full name of the Go test
	Seed            int64
	Check           string // name of the check that failed
	Digest          string // hash of the failing run's events; empty if unknown
	Release         int    // library release that computed Digest; 0 if older than release 4
	sim.Plan
	// Whole means that the case is the seed's own run, with all its faults. It has no plan.
	Whole bool

	// Without lists the parts of the lab that were disabled with the flag -without.
	Without []contract.Part
	// Added holds the extra faults that the user requested with the flag -inject. If such a fault
	// is needed to reproduce the failure, it is also listed in Plan.Faults.
	Added fault.Added
	// Comments holds the lines to write at the top of the case's file, without the leading "#".
	Comments []string

	headerLine int // line number of the header in the file from which the case was loaded
}

// Errorf returns a formatted error that is prefixed with the line number of the case's header.
func (c *Case) Errorf(format string, args ...any) error {
	return fmt.Errorf("line %d: %s", c.headerLine, fmt.Sprintf(format, args...))
}

// Planned returns the plan of the case's run, or nil if the case is whole.
func (c *Case) Planned() *sim.Plan {
	if c.Whole {
		return nil
	}
	return &c.Plan
}

// Name returns "suite/scenario".
func (c *Case) Name() string { return c.Suite + "/" + c.Scenario }

// Contents describes the size of the case, as in "2 faults, 1 operation". If the case is not
// played, the text also mentions that the scenario's code contributes to the run.
func (c *Case) Contents() string { return c.Summary().String() }

// Summary is like [Case.Contents], but returns a translatable message.
func (c *Case) Summary() contract.Message {
	faults := formatFaultCount(len(c.Faults))
	operations := formatOperationCount(len(c.Ops))
	switch {
	case c.Whole:
		return contract.Say("the whole seed")
	case c.Played:
		return contract.Say("%s, %s", faults, operations)
	case len(c.Faults) == 0 && len(c.Ops) == 0:
		return contract.Say("the scenario alone, without added faults")
	default:
		return contract.Say("%s, %s, and what the scenario does", faults, operations)
	}
}

func formatFaultCount(n int) contract.Message { return pluralize(n, "%d fault", "%d faults") }

func formatOperationCount(n int) contract.Message {
	return pluralize(n, "%d operation", "%d operations")
}

// pluralize formats n with the singular format if n is 1, and with the plural format otherwise.
func pluralize(n int, singular, plural string) contract.Message {
	if n == 1 {
		return contract.Say(singular, n)
	}
	return contract.Say(plural, n)
}

// Clone returns a copy of c whose Faults, Ops and Sizes can be modified without affecting c. The
// individual faults and operations are copied shallowly.
func (c *Case) Clone() *Case {
	clone := *c
	clone.Faults = slices.Clone(c.Faults)
	clone.Ops = slices.Clone(c.Ops)
	clone.Sizes = maps.Clone(c.Sizes)
	return &clone
}
