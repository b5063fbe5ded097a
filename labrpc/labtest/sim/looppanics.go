package sim

import (
	"runtime/debug"
	"strings"

	"6.824/labrpc/internal/simulated"
	"6.824/labrpc/internal/testexit"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// This file handles a panic in an event loop. As on a real machine, the callers of Loop.Run may
// recover from it. If none does, the panic must fail the run, and not end the process. But the
// goroutine may be the user's, so we can't defer a function at its top.
//
// Go makes one more call on such a goroutine: before it ends the process, it calls the method
// Error of each pending panic's value, to print it. So a loop's panic is raised again on top of an
// [unrecovered]. A caller's recover returns the loop's own value, and discards both panics. A
// deferred function that never returns holds the panic up for ever, as on a real machine.

// The hook lets event loops report their panics without importing this package.
func init() { simulated.RunLoop = runLoop }

// runLoop runs an event loop, and reports an unrecovered panic to the world that its goroutine
// belongs to.
func runLoop(run func()) {
	if owner := stalls.Current(); owner != nil {
		defer passPanicOn(owner)
	}
	run()
}

// passPanicOn raises a panic again, on top of an [unrecovered]. It must be deferred.
func passPanicOn(owner *stalls.Owner) {
	cause := testexit.Or(recover())
	if cause == nil || !owner.Alive() { // A real process would no longer be running.
		return
	}
	report := owner.Panicking(cause)
	if report == nil {
		return
	}
	if _, isExit := cause.(testexit.Cause); isExit { // No caller can stop that.
		report()
		return
	}
	defer panic(cause)
	panic(&unrecovered{report})
}

// An unrecovered is a panic's value that notices that nobody has recovered from the panic.
type unrecovered struct{ report func() }

// Error fails the run, and blocks for ever, so that Go does not end the process. (At this point,
// runtime.Goexit crashes Go 1.27.)
func (u *unrecovered) Error() string {
	u.report()
	select {}
}

// notePanic describes the panic of the calling goroutine, and returns a function that fails the
// run with it. Until that is called, the goroutine's deferred functions may wake the scenario,
// which may return or fail another check. The panic came first, so it replaces that verdict.
// notePanic returns nil if the run has ended already.
func (w *World) notePanic(where contract.Message, value any) (report func()) {
	if w.isOver() {
		return nil
	}
	check, breach := panicBreach(where, value, debug.Stack())
	return func() { w.recordFailure(check, breach, evenAfterEnd) }
}

// passedOn marks the stack trace of a panic that has left a loop.
const passedOn = "/sim.passPanicOn("

func isLoopPanic(stack string) bool { return strings.Contains(stack, passedOn) }

// withoutRepeatedPanics removes the panics of [passPanicOn] from the top of a stack trace, so that
// the first panic in it is the loop's own.
func withoutRepeatedPanics(stack string) string {
	start := strings.LastIndex(stack, passedOn)
	return stack[max(0, start):]
}
