package sim

import (
	"fmt"
	"runtime"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/quote"
)

// This file has the methods with which a scenario reports a failed check. [World.Violate] and
// [World.Require] take a name and a citation in place of a [Check], for tests that declare none.

// FailCheck reports that a check does not hold. format and args say what was observed.
//
// The first failure ends the run, but FailCheck returns, so it is safe to call from event
// callbacks and from the code on a machine. The scenario and its actors exit at their next Sleep.
// A caller that must not continue should use [World.FailAndExit] or [World.Ensure] instead.
func (w *World) FailCheck(check Check, format string, args ...any) {
	w.fail(check, Breach{What: sayRounded(format, args...), Course: true})
}

// FailBeyond is like [World.FailCheck], for a check that goes beyond the MIT course's own tests.
// With [Config.Course], the run continues, to find out whether the course's test would pass. If
// nothing else fails, the failure is reported at the end, and the counter [contract.BeyondCourse]
// is set.
func (w *World) FailBeyond(check Check, format string, args ...any) {
	w.fail(check, Breach{What: sayRounded(format, args...)})
}

// FailAndExit calls [World.FailCheck], and then exits the calling goroutine, even if the run
// itself continues, as an interactive run may. Only the scenario and its actors may call it; a
// callback of [World.OnEvent] must not.
func (w *World) FailAndExit(check Check, format string, args ...any) {
	w.FailCheck(check, format, args...)
	runtime.Goexit()
}

// Ensure calls [World.FailAndExit] unless ok is true.
func (w *World) Ensure(ok bool, check Check, format string, args ...any) {
	if !ok {
		w.FailAndExit(check, format, args...)
	}
}

// Violate is like [World.FailCheck], but takes the check's name and a citation of the paper that
// states it. The check is a safety check.
func (w *World) Violate(check, paper, format string, args ...any) {
	w.FailCheck(checkNamed(check, paper), format, args...)
}

// Require is like [World.Ensure], but takes the check's name and citation.
func (w *World) Require(ok bool, check, paper, format string, args ...any) {
	if !ok {
		w.FailAndExit(checkNamed(check, paper), format, args...)
	}
}

// Errorf fails [CheckAssertion]. It lets testify's assertions take a World in place of a
// testing.T.
func (w *World) Errorf(format string, args ...any) {
	if summary, ok := summarizeAssertion(fmt.Sprintf(format, args...)); ok {
		w.FailCheck(CheckAssertion, "%s", summary)
		return
	}
	w.FailCheck(CheckAssertion, format, args...)
}

// FailNow fails the run and exits the calling goroutine. Testify's package require calls it.
func (w *World) FailNow() { w.FailAndExit(CheckAssertion, "FailNow was called") }

// Helper does nothing. It mirrors the method of testing.T that testify calls.
func (w *World) Helper() {}

// sayRounded is [contract.Say], but rounds durations to three significant digits.
func sayRounded(format string, args ...any) contract.Message {
	rounded := slices.Clone(args)
	changed := false
	for i, arg := range args {
		if d, ok := arg.(time.Duration); ok && !roundsLikeAnother(d, args) {
			rounded[i] = quote.Round(d)
			changed = true
		}
	}
	if changed {
		return contract.Say(format, rounded...)
	}
	// Here rounded equals args. This separate call exists for go vet, which checks the formats of
	// a function's callers only if the function forwards its arguments unchanged.
	return contract.Say(format, args...)
}

// roundsLikeAnother reports whether rounding would make d equal to a different duration in args.
// A time that has just exceeded its limit must not be printed as equal to that limit.
func roundsLikeAnother(d time.Duration, args []any) bool {
	return slices.ContainsFunc(args, func(arg any) bool {
		other, ok := arg.(time.Duration)
		return ok && other != d && quote.Round(other) == quote.Round(d)
	})
}
