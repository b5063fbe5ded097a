package sim

import (
	"fmt"
	"runtime/debug"
	"strings"

	"6.824/labrpc/internal/testexit"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/bubble"
	"6.824/labrpc/labtest/internal/quote"
	"6.824/labrpc/labtest/internal/stalls"
)

// This file turns the abnormal end of a goroutine into a failed check. The goroutine has either
// panicked, or called a method of testing.T that exits it, such as FailNow (a [testexit.Cause]).

// catch recovers from a panic or detects a [testexit.Cause], and fails the run. It must be
// deferred. where names the running code in the report, as in "the scenario".
func (w *World) catch(where contract.Message) {
	if cause := testexit.Or(recover()); cause != nil {
		w.reportPanic(where, cause, debug.Stack())
	}
}

// catchInCheck is a cheaper [World.catch] that handles only panics. It guards the checks that the
// network's event loop calls. That loop has its own detection of a [testexit.Cause].
func (w *World) catchInCheck() {
	if p := recover(); p != nil {
		w.reportPanic(contract.Term("a check"), p, debug.Stack())
	}
}

// catch is like [World.catch], for the code of a process. format names that code, with %s for the
// machine. A panic in a crashed process is ignored: a real process would no longer be running, and
// the loss of its disk or network may have caused the panic.
func (p *Process) catch(format string) {
	if cause := testexit.Or(recover()); cause != nil && p.Alive() {
		p.machine.w.reportPanic(contract.Say(format, p.machine.name), cause, debug.Stack())
	}
}

// reportNetworkPanic reports a panic that the network recovered. For an RPC handler, where has the
// form "METHOD at SERVER".
func (w *World) reportNetworkPanic(where string, value any, stack []byte) {
	words := contract.Term(where)
	if method, server, ok := strings.Cut(where, " at "); ok {
		words = contract.Say("%s at %v", method, server)
	}
	w.reportPanic(words, value, stack)
}

// reportPanic fails the run because the code named by where panicked with value.
func (w *World) reportPanic(where contract.Message, value any, stack []byte) {
	valid := untilEnd
	if isLoopPanic(string(stack)) { // It began before the end, or it would not have been passed on.
		valid = evenAfterEnd
	}
	check, breach := panicBreach(where, value, stack)
	w.recordFailure(check, breach, valid)
}

// panicBreach returns the failed check and the description for a panic or a [testexit.Cause] on
// the calling goroutine. stack must have been captured in a deferred function. The result has
// Course set, because the MIT course's own tests would fail too.
func panicBreach(where contract.Message, value any, stack []byte) (Check, Breach) {
	if advice := adviceOnTestingT(value); !advice.IsZero() {
		return CheckUsesWorld, Breach{Course: true, What: advice}
	}
	calls := withoutRepeatedPanics(string(stack))
	b := Breach{Course: true,
		What: contract.Say("%s panicked: %v\n%s", where, value, bubble.TrimPanicStack(calls))}
	if owner := stalls.Current(); owner != nil && owner.Process != nil {
		b.Server = owner.Name
	}
	b.Quotes = quote.Panic(b.Server, calls)
	return CheckNoPanic, b
}

// isParallelMisuse reports whether text is the message with which package testing panics when
// t.Parallel is called twice, or is combined with t.Setenv or t.Chdir.
func isParallelMisuse(text string) bool {
	return strings.HasPrefix(text, "testing: ") && strings.Contains(text, "t.Parallel")
}

// adviceOnTestingT returns advice for the scenario's author if a method of testing.T ended the
// goroutine. Otherwise it returns an empty message. value is a panic's value or a
// [testexit.Cause].
func adviceOnTestingT(value any) contract.Message {
	switch text := fmt.Sprint(value); {
	case value == testexit.FailNow:
		return contract.Say("The run has called t.Fatal, t.FailNow or require on t; go test " +
			"prints its message. All seeds share t, so use the World w in its place: w.Require, " +
			"or require.Equal(w, …).")
	case value == testexit.SkipNow:
		return contract.Say("The run has called t.Skip, but all seeds share t. Return from the " +
			"scenario to end one seed, or set Scenario.Skip to skip all.")
	case isParallelMisuse(text):
		return contract.Say("The run has called t.Parallel, t.Setenv or t.Chdir, but all seeds " +
			"share t. Call these before Suite.Test.")
	}
	return contract.Message{}
}
