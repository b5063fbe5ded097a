package sim

import (
	"regexp"
	"runtime/debug"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/traceback"
)

// This file decides which failures added faults excuse: see recovery.go.

// isExcused reports whether added faults may make correct code fail a check in the way that b
// says.
func (w *World) isExcused(check Check, b Breach) bool {
	switch check.Name {
	case NoDeadlock, NoPossibleDeadlock, TimeGoesOn:
		return false
	case NoPanic:
		return w.inScript() && isPanicOfSuite()
	}
	switch {
	case w.scriptIsStopped() && w.inScript():
		// FailCheck has returned to a scenario that can't go on.
		return true
	case check.UnderAnyFaults:
		return false
	case check.Kind == contract.Liveness:
		return !w.added.healthy.Load()
	case check.Kind == contract.Setup:
		return check.Name == NotVacuous
	case check.Kind != contract.Safety:
		return true
	case b.Server != "":
		return false
	case check.Scripted:
		return true
	}
	// The empty name stands for all checks that the script makes: see [contract.Scripted].
	allAreScripted := w.classify(Check{Name: ""}).Scripted
	return w.inScript() && (allAreScripted || check.Name == CheckAssertion.Name)
}

// suiteCode matches the functions of the kit and of a package such as rafttest or raft_test.
var suiteCode = regexp.MustCompile(`^6\.824/labrpc/labtest/sim\.|test\.[^/]*$`)

// isPanicOfSuite reports whether the calling goroutine panics outside of the code under test, as a
// scenario may when it turns to a server that has crashed.
func isPanicOfSuite() bool {
	lines := strings.Split(string(debug.Stack()), "\n")
	for i := range len(lines) - 1 {
		if f, ok := traceback.Parse(lines[i], lines[i+1]); ok && !f.InDependency() &&
			!suiteCode.MatchString(f.Function) {
			return false
		}
	}
	return true
}

// excuse reports whether added faults excuse a failure, which then says nothing about the code.
// The first excused failure stops the scenario's script.
func (w *World) excuse(check Check, b Breach) bool {
	if !w.addedFaultsBegun() || w.Failed() || w.rec.isClosed() || !w.isExcused(check, b) {
		return false
	}
	a := w.added
	if check.Name == NoPanic {
		check = CheckAssertion
	}
	caller := stalls.Current()
	inRecovery := caller != nil && caller == a.recoveryActor.Load()
	if inRecovery || (a.healthy.Load() && !w.inScript()) {
		a.unproven.Store(true)
	}
	w.stopScript(check.Name)
	return true
}
