package sim

import (
	"runtime"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/quote"
)

// This file has the methods with which a scenario reports a failed check. Each method that takes
// a [Check] has a twin that takes the check's name and paper, for tests that declare no checks.

// FailCheck reports that a check does not hold. format and args say what was observed.
//
// The first failure ends the run, but FailCheck returns, so that invariants and the code on a
// machine may call it. The scenario and its actors end at their next Sleep. Code that can't go on
// until then calls [World.FailAndExit] or [World.Ensure] instead.
func (w *World) FailCheck(check Check, format string, args ...any) {
	w.fail(check, Breach{What: sayRounded(format, args...), Course: true})
}

// FailBeyond is [World.FailCheck] for a check that the course's tests do not make. In a run with
// [Config.Course], it does not end the run, since the rest decides whether the code does what the
// course asks. If nothing else fails, the run then fails this check, and has the counter
// [contract.BeyondCourse].
func (w *World) FailBeyond(check Check, format string, args ...any) {
	w.fail(check, Breach{What: sayRounded(format, args...)})
}

// FailAndExit is [World.FailCheck], and then ends the calling goroutine: it does not return, even
// if [Live.Overlook] names the check. Only the scenario and its actors may call it, not a check of
// [World.OnEvent].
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

// Violate is [World.FailCheck] for a check that is given by its name and by the paper's section
// that states it. The check is about safety, unless [World.Declare] says otherwise.
func (w *World) Violate(check, paper, format string, args ...any) {
	w.FailCheck(checkNamed(check, paper), format, args...)
}

// ViolateBeyond is [World.FailBeyond] for a check that is given as in [World.Violate].
func (w *World) ViolateBeyond(check, paper, format string, args ...any) {
	w.FailBeyond(checkNamed(check, paper), format, args...)
}

// Abort is [World.FailAndExit] for a check that is given as in [World.Violate].
func (w *World) Abort(check, paper, format string, args ...any) {
	w.FailAndExit(checkNamed(check, paper), format, args...)
}

// Require calls [World.Abort] unless ok is true.
func (w *World) Require(ok bool, check, paper, format string, args ...any) {
	if !ok {
		w.Abort(check, paper, format, args...)
	}
}

// Errorf is for testify: a failed assertion is a violation of the scenario's own expectations.
func (w *World) Errorf(format string, args ...any) { w.FailCheck(CheckAssertion, format, args...) }

// FailNow is for testify. It ends the run and the calling goroutine.
func (w *World) FailNow() { w.FailAndExit(CheckAssertion, "FailNow was called") }

// Helper is for testify.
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
	// Passing args on unchanged tells go vet to check the formats of this function's callers.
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
