package sim

import (
	"runtime/debug"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/traceback"
)

// A scenario's script (its own steps) does not expect the faults that a user adds with
// [Config.Added], so even correct code may fail some checks under them. This file decides which
// failures are "excused": they stop the script, but do not fail the run. See also recovery.go.

// isExcused reports whether added faults could make correct code fail check as b describes.
func (w *World) isExcused(check Check, b Breach) bool {
	switch check.Name {
	case NoDeadlock, NoPossibleDeadlock, TimeGoesOn: // No fault makes correct code deadlock.
		return false
	case NoPanic:
		return w.inScript() && isPanicOfSuite()
	}
	switch {
	case w.scriptIsStopped() && w.inScript():
		// The script is still running after an excused failure, so its assumptions no longer hold.
		return true
	case check.UnderAnyFaults:
		return false
	case check.Kind == contract.Liveness: // Progress is required only after all faults end.
		return w.added == nil || !w.added.healthy.Load()
	case check.Kind == contract.Setup: // Faults may keep a scenario from testing anything.
		return check.Name == NotVacuous
	case check.Kind != contract.Safety: // Faults raise the cost in messages, time and space.
		return true
	case b.Server != "": // A specific server broke a safety rule.
		return false
	case check.Scripted: // The check relies on each step of the script going as planned.
		return true
	}
	return w.inScript() && check.Name == CheckAssertion.Name
}

// isPanicOfSuite reports whether the stack of the calling goroutine, which is panicking, contains
// no code under test. A scenario may panic like this when it uses a server that an added fault has
// crashed.
func isPanicOfSuite() bool {
	lines := strings.Split(string(debug.Stack()), "\n")
	for i := range len(lines) - 1 {
		f, ok := traceback.Parse(lines[i], lines[i+1])
		// This package and labtest call the scenario, so they are on its stack. A panic in the rest
		// of the harness is not excused.
		callsScenario := strings.Contains(f.Function, "labtest/sim.") ||
			strings.Contains(f.Function, "labrpc/labtest.")
		isBelowSim := f.Owner() == traceback.Harness && !callsScenario
		if ok && (f.Owner() == traceback.Code || isBelowSim) {
			return false
		}
	}
	return true
}

// tryExcuse reports whether a failure is excused, and if so stops the script. After the script,
// the run starts standard clients and then checks that the system recovers. If the excused failure
// comes from these later phases, tryExcuse also records that progress is unproven.
func (w *World) tryExcuse(check Check, b Breach) bool {
	isDisturbed := w.addedFaultsBegun() || w.scriptIsStopped()
	if !isDisturbed || w.Failed() || w.rec.isClosed() || !w.isExcused(check, b) {
		return false
	}
	a := w.added
	if check.Name == NoPanic { // The suite panicked, so don't suggest that the tested code did.
		check = CheckAssertion
	}
	caller := stalls.Current()
	inRecovery := caller != nil && caller == a.recoveryActor.Load()
	if inRecovery || (a.healthy.Load() && !w.inScript()) {
		a.progressUnproven.Store(true)
	}
	w.stopScript(check.Name)
	return true
}
