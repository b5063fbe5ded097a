package sim

import (
	"fmt"
	"runtime/debug"
	"strings"

	"6.824/labrpc/internal/simulated"
	"6.824/labrpc/internal/testexit"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/bubble"
	"6.824/labrpc/labtest/internal/quote"
	"6.824/labrpc/labtest/internal/stalls"
)

// This file reports code that does not return: it panics, or a method of the test ends its
// goroutine.

func init() { simulated.RunLoop = runLoop }

// runLoop runs an event loop, and reports a panic to the world that its goroutine belongs to.
func runLoop(run func()) {
	if o := stalls.Current(); o != nil {
		defer func() {
			if cause := testexit.Or(recover()); cause != nil && o.Alive() {
				o.Panicked(cause)
			}
		}()
	}
	run()
}

// catch, deferred, turns a panic or a [testexit.Cause] into a violation.
func (w *World) catch(where contract.Message) {
	if cause := testexit.Or(recover()); cause != nil {
		w.panicked(where, cause, debug.Stack())
	}
}

// catchInCheck is a cheaper catch for the engine, which reports a [testexit.Cause] by itself.
func (w *World) catchInCheck() {
	if p := recover(); p != nil {
		w.panicked(contract.Term("a check"), p, debug.Stack())
	}
}

// catch is [World.catch] for the process's code. It ignores a dead process: a real one would be
// gone, and this one may have tripped over what was taken from it.
func (p *Process) catch(format string) {
	if cause := testexit.Or(recover()); cause != nil && p.Alive() {
		p.machine.w.panicked(contract.Say(format, p.machine.name), cause, debug.Stack())
	}
}

// networkPanicked is [labrpc.Options].Panicked, which names a handler as "METHOD at SERVER".
func (w *World) networkPanicked(where string, value any, stack []byte) {
	words := contract.Term(where)
	if method, server, ok := strings.Cut(where, " at "); ok {
		words = contract.Say("%s at %v", method, server)
	}
	w.panicked(words, value, stack)
}

func (w *World) panicked(where contract.Message, value any, stack []byte) {
	w.fail(panicBreach(where, value, stack))
}

// panicBreach describes why the calling goroutine ends. stack was taken in a deferred function.
func panicBreach(where contract.Message, value any, stack []byte) (Check, Breach) {
	if advice := adviceOnT(value); !advice.IsZero() {
		return CheckUsesWorld, Breach{Course: true, What: advice}
	}
	b := Breach{Course: true,
		What: contract.Say("%s panicked: %v\n%s", where, value, bubble.Panicked(string(stack)))}
	if o := stalls.Current(); o != nil && o.Process != nil {
		b.Server = o.Name
	}
	b.Quotes = quote.Panic(b.Server, string(stack))
	return CheckNoPanic, b
}

// adviceOnT says what to write instead, if a method of the test has ended a goroutine or panicked.
func adviceOnT(value any) (none contract.Message) {
	switch text := fmt.Sprint(value); {
	case value == testexit.FailNow:
		return contract.Say("The run has called t.Fatal, t.FailNow or require on t; go test " +
			"prints its message. All seeds share t, so use the World w in its place: w.Require, " +
			"or require.Equal(w, …).")
	case value == testexit.SkipNow:
		return contract.Say("The run has called t.Skip, but all seeds share t. Return from the " +
			"scenario to end one seed, or set Scenario.Skip to skip all.")
	case strings.HasPrefix(text, "testing: ") && strings.Contains(text, "t.Parallel"):
		return contract.Say("The run has called t.Parallel, t.Setenv or t.Chdir, but all seeds " +
			"share t. Call these before Suite.Test.")
	}
	return none
}
