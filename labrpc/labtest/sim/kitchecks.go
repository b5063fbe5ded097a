package sim

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/checks"
)

// Names of built-in checks, for comparison with [Violation.Check].
const (
	NoPanic            = "no panic"
	NotVacuous         = "not vacuous"
	TimeLimit          = "time limit"
	OneHistory         = "one seed, one history"
	TimeGoesOn         = "virtual time goes on"
	NothingLeft        = "nothing is left running"
	NoDeadlock         = "no deadlock"
	NoPossibleDeadlock = "no possible deadlock"
)

// builtinChecks holds the simulator's own checks, which apply to every suite.
var builtinChecks = NewCheckSet()

// These built-in checks may also be reported by other packages.
var (
	// CheckNoPanic fails when code under test panics.
	CheckNoPanic = builtinChecks.Add(Check{Name: NoPanic, Kind: contract.Safety})

	// CheckLinearizable fails when no order of the operations of a [History] explains the answers.
	CheckLinearizable = builtinChecks.Add(Check{Name: checks.Linearizability,
		Kind: contract.Safety})

	// CheckAssertion fails when a testify assertion on the World fails, as in require.True(w, ok).
	CheckAssertion = builtinChecks.Add(Check{Name: "the scenario's assertion",
		Kind: contract.Safety})

	// CheckTestPasses fails when the lab command runs an ordinary Go test in the simulator, and
	// that test fails.
	CheckTestPasses = builtinChecks.Add(Check{Name: "the test passes", Kind: contract.Safety})

	// CheckLiveness is for a lack of progress that has no more specific check.
	CheckLiveness = builtinChecks.Add(Check{Name: "liveness", Kind: contract.Liveness})

	// CheckNoRequestWaits fails when an operation does not return, although no fault blocks it.
	CheckNoRequestWaits = builtinChecks.Add(Check{
		Name: "no request is left waiting",
		Kind: contract.Liveness,
	})

	// CheckTimeLimit fails when a scenario does not end within [Config.Limit].
	CheckTimeLimit = builtinChecks.Add(Check{Name: TimeLimit, Kind: contract.Liveness})

	// CheckTimeGoesOn fails when virtual time stops, as when a mutex is held across a wait.
	CheckTimeGoesOn = builtinChecks.Add(Check{Name: TimeGoesOn, Kind: contract.Liveness})

	// CheckNotVacuous fails when a run has not exercised what its scenario is meant to test, for
	// example when a counter stays below the minimum set with [World.AtLeast].
	CheckNotVacuous = builtinChecks.Add(Check{Name: NotVacuous, Kind: contract.Setup})

	// CheckOneHistory fails when two runs of one seed differ, or could differ.
	CheckOneHistory = builtinChecks.Add(Check{Name: OneHistory, Kind: contract.Setup})

	// CheckValidCase fails when a replayed case (a saved run) refers to an operation or a size
	// parameter that the scenario does not have.
	CheckValidCase = builtinChecks.Add(Check{Name: "the case makes sense", Kind: contract.Setup})

	// CheckModelled fails when the code under test does something that can't be simulated, and
	// when the simulator is unable to judge a run with this version of Go.
	CheckModelled = builtinChecks.Add(Check{Name: contract.Modelled, Kind: contract.Setup})

	// CheckUsesWorld fails when a run uses the testing.T, which all seeds share, instead of its
	// World.
	CheckUsesWorld = builtinChecks.Add(Check{Name: "a run reports to its World",
		Kind: contract.Setup})
)

// These checks are reported only by this package.
var (
	// checkNoDeadlock fails when goroutines wait for each other's locks, or for a lock whose
	// holder is blocked forever in a channel send.
	checkNoDeadlock = builtinChecks.Add(Check{Name: NoDeadlock, Kind: contract.Liveness})

	// checkNoPossibleDeadlock fails when goroutines use locks and channels in an order that would
	// deadlock under a different interleaving. It applies only to runs in which the simulator
	// delays goroutines.
	checkNoPossibleDeadlock = builtinChecks.Add(Check{
		Name: NoPossibleDeadlock,
		Kind: contract.Liveness,
	})

	// checkNothingLeft fails when goroutines still run after all machines have been stopped.
	checkNothingLeft = builtinChecks.Add(Check{Name: NothingLeft, Kind: contract.Cost})

	// checkHandlerExists fails when the receiver of a one-way message has no handler for it.
	checkHandlerExists = builtinChecks.Add(Check{
		Name: "one-way messages have handlers",
		Kind: contract.Safety,
	})
	// checkValidSchedule fails when an injected fault is malformed or names an unknown machine.
	checkValidSchedule = builtinChecks.Add(Check{
		Name: "the fault schedule makes sense",
		Kind: contract.Setup,
	})
	// checkSequentialClient fails when two operations of one client of a [History] overlap.
	checkSequentialClient = builtinChecks.Add(Check{
		Name: "a client does one operation at a time",
		Kind: contract.Setup,
	})
)

// checkNamed returns the built-in check with the given name or, if there is none, a new safety
// check. In both cases the check cites paper.
func checkNamed(name, paper string) Check {
	if check, ok := builtinChecks.Lookup(name); ok {
		return check.Citing(paper)
	}
	return Check{Name: name, Kind: contract.Safety, Paper: paper}
}

// Shrinkable reports whether it makes sense to search for a smaller run that fails the named
// check. It returns false for the empty name, which means that no check failed.
func Shrinkable(check string) bool {
	unshrinkable := []string{
		"", NotVacuous, OneHistory, TimeGoesOn, contract.WithinBudget, checks.TraceWritten,
		checkValidSchedule.Name, CheckUsesWorld.Name,
	}
	return !slices.Contains(unshrinkable, check)
}
