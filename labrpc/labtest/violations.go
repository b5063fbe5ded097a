package labtest

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/checks"
	"6.824/labrpc/labtest/sim"
)

// runnerChecks holds the checks that the runner makes itself, outside of the simulation.
var runnerChecks = sim.NewCheckSet()

var (
	checkBudget = runnerChecks.Add(sim.Check{Name: contract.WithinBudget, Kind: contract.Cost})
	checkTrace  = runnerChecks.Add(sim.Check{Name: checks.TraceWritten, Kind: contract.Setup})
)

// newViolation returns a violation that the runner has found outside of the simulation.
func newViolation(check sim.Check, description contract.Message) *sim.Violation {
	return &sim.Violation{
		Check:   check.Name,
		Failure: contract.Failure{Check: check.Name, Kind: check.Kind, What: description},
	}
}

// freezeViolation returns the violation for a frozen run, which is a run that the simulator had to
// abandon: its virtual time stopped, it exceeded its budget, or it can't be simulated.
func freezeViolation(res *result) *sim.Violation {
	reason := res.outcome.FrozenBy
	if res.outcome.Unmodelled {
		return newViolation(sim.CheckModelled, reason)
	}
	if res.outcome.OverBudget {
		if !res.addedFaults.IsZero() {
			reason = contract.Say("%s\nUnder added faults, that need not be a bug. Try fewer.",
				reason)
		}
		return newViolation(checkBudget, reason)
	}
	v := newViolation(sim.CheckTimeGoesOn, reason)
	v.Failure.Code = res.outcome.FrozenAt
	return v
}

// firstViolation returns the first violation of the run that ended with v. That is v itself,
// unless the run continued after an earlier violation. It returns nil if v is nil.
func firstViolation(v *sim.Violation) *sim.Violation {
	if v != nil && v.Earlier != nil {
		return v.Earlier
	}
	return v
}

// failedCheck reports whether the run that ended with v has failed the named check. v may be nil.
func failedCheck(v *sim.Violation, check string) bool {
	return v != nil && (v.Check == check || firstViolation(v).Check == check)
}

// copyTracedDetails copies details from traced to v. traced comes from a rerun that recorded a
// trace, and only such a run collects details like quoted lines of code. Both violations must come
// from runs with the same events.
func copyTracedDetails(v, traced *sim.Violation) {
	if v == nil || traced == nil || v.Check != traced.Check {
		return
	}
	if !traced.Failure.Locks.IsZero() {
		v.Failure.Locks = traced.Failure.Locks
	}
	if traced.Failure.Finding != v.Failure.Finding {
		// A finding is the diagnosed cause of a failure. The traced run knows which lines of code
		// were executed, and has ruled out the original diagnosis. Use its description instead.
		v.Failure.What = traced.Failure.What
		v.Failure.Finding = traced.Failure.Finding
	}
	if traced.Failure.Code != nil {
		v.Failure.Code = traced.Failure.Code
		v.Failure.Nodes = traced.Failure.Nodes
		// Stalls describes where goroutines were delayed. The traced run's description omits the
		// source lines that Code already quotes.
		v.Failure.Stalls = traced.Failure.Stalls
	}
	copyTracedDetails(v.Earlier, traced.Earlier)
}

// classOf returns the category of failure, such as a panic or a leak, for the named check.
func classOf(check string) contract.Class {
	switch check {
	case sim.NoPanic:
		return contract.Panic
	case sim.TimeGoesOn, contract.WithinBudget:
		return contract.Freeze
	case sim.NothingLeft:
		return contract.Leak
	case sim.OneHistory:
		return contract.Differs
	case sim.NotVacuous:
		return contract.Untried
	}
	return contract.Violation
}
