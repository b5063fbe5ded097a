package sim

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/checks"
)

// These are names of the kit's own checks, for comparisons with [Violation.Check].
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

// kitChecks has the checks that can fail in any suite.
var kitChecks = NewCheckSet()

// These checks of the kit may also be reported from other packages.
var (
	// CheckNoPanic fails when code under test panics.
	CheckNoPanic = kitChecks.Add(Check{Name: NoPanic, Kind: contract.Safety})

	// CheckLinearizable fails when no order of the operations of a [History] explains the answers.
	CheckLinearizable = kitChecks.Add(Check{Name: checks.Linearizability, Kind: contract.Safety})

	// CheckAssertion fails with an assertion of testify that was given the World.
	CheckAssertion = kitChecks.Add(Check{Name: "the scenario's assertion", Kind: contract.Safety})

	// CheckTestPasses fails with an ordinary Go test that the lab command runs in a world.
	CheckTestPasses = kitChecks.Add(Check{Name: "the test passes", Kind: contract.Safety})

	// CheckLiveness is for a lack of progress that has no more specific check.
	CheckLiveness = kitChecks.Add(Check{Name: "liveness", Kind: contract.Liveness})

	// CheckNoRequestWaits fails when an operation does not return, although no fault holds it up.
	CheckNoRequestWaits = kitChecks.Add(Check{
		Name: "no request is left waiting",
		Kind: contract.Liveness,
	})

	// CheckTimeLimit fails when a scenario does not end within its virtual time.
	CheckTimeLimit = kitChecks.Add(Check{Name: TimeLimit, Kind: contract.Liveness})

	// CheckTimeGoesOn fails when virtual time stops, as when a mutex is held across a wait.
	CheckTimeGoesOn = kitChecks.Add(Check{Name: TimeGoesOn, Kind: contract.Liveness})

	// CheckNotVacuous fails when a run has not tried what its scenario is about: see
	// [World.AtLeast].
	CheckNotVacuous = kitChecks.Add(Check{Name: NotVacuous, Kind: contract.Setup})

	// CheckOneHistory fails when two runs of one seed differ, or could differ.
	CheckOneHistory = kitChecks.Add(Check{Name: OneHistory, Kind: contract.Setup})

	// CheckValidCase fails when a case file asks for something that the scenario does not have.
	CheckValidCase = kitChecks.Add(Check{Name: "the case makes sense", Kind: contract.Setup})

	// CheckModelled fails when the code under test does something that can't be simulated.
	CheckModelled = kitChecks.Add(Check{Name: contract.Modelled, Kind: contract.Setup})

	// CheckUsesWorld fails when a run calls a method of the Go test, which all seeds share.
	CheckUsesWorld = kitChecks.Add(Check{Name: "a run reports to its World", Kind: contract.Setup})
)

// These checks are reported only by this package.
var (
	// checkNoDeadlock fails when goroutines wait for each other's locks, or for the lock of a
	// goroutine whose send nobody receives.
	checkNoDeadlock = kitChecks.Add(Check{Name: NoDeadlock, Kind: contract.Liveness})

	// checkNoPossibleDeadlock fails when goroutines take locks and use channels in an order that
	// deadlocks in another schedule. It is made in runs with stalls.
	checkNoPossibleDeadlock = kitChecks.Add(Check{
		Name: NoPossibleDeadlock,
		Kind: contract.Liveness,
	})

	// checkNothingLeft fails when goroutines still run after all machines have been stopped.
	checkNothingLeft = kitChecks.Add(Check{Name: NothingLeft, Kind: contract.Cost})

	checkHandlerExists = kitChecks.Add(Check{
		Name: "one-way messages have handlers",
		Kind: contract.Safety,
	})
	checkValidSchedule = kitChecks.Add(Check{
		Name: "the fault schedule makes sense",
		Kind: contract.Setup,
	})
	checkSequentialClient = kitChecks.Add(Check{
		Name: "a client does one operation at a time",
		Kind: contract.Setup,
	})
)

// checkNamed returns the check for a failure that was reported by name. A name that the kit does
// not know is about safety, unless [World.Declare] says otherwise.
func checkNamed(name, paper string) Check {
	if check, ok := kitChecks.Lookup(name); ok {
		return check.Citing(paper)
	}
	return Check{Name: name, Kind: contract.Safety, Paper: paper}
}

// Shrinkable reports whether a smaller run can show the same failure of a check.
func Shrinkable(check string) bool {
	unshrinkable := []string{
		"", NotVacuous, OneHistory, TimeGoesOn, contract.WithinBudget, checks.TraceWritten,
		checkValidSchedule.Name, CheckUsesWorld.Name,
	}
	return !slices.Contains(unshrinkable, check)
}
