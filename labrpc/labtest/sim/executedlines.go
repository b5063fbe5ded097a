package sim

import (
	"go/token"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// A Passed is a line of the code under test that a goroutine has run. A suite that knows best
// which lines explain a failure picks its [Breach.Quotes] among them.
type Passed struct {
	contract.SourceLine
	At        time.Duration
	Goroutine int

	Decides bool   // the line is a condition, and not in a small helper function
	True    bool   // the value of that condition
	Writes  string // the field of the server's state that the line assigns to, or ""
}

// ExecutedLines returns the conditions, assignments, waits and such that a machine has run, in
// order. They are known only in a traced run of code that lab has instrumented. Of a long run it
// returns only the end, so that a report does not use up the run's memory.
func (w *World) ExecutedLines(machine string) (all []Passed) {
	if w.sched.director == nil {
		return nil
	}
	steps, _ := w.sched.director.Steps(w.mark())
	const maxSteps = 200_000
	for _, s := range steps[max(0, len(steps)-maxSteps):] {
		if !isWorthQuoting(s) || s.Owner.Name != machine {
			continue
		}
		p := Passed{At: s.At, Goroutine: int(s.Task), True: s.True,
			Decides: !s.Helper && (s.Kind == stalls.Condition || s.Kind == stalls.Exit),
			SourceLine: contract.SourceLine{File: s.File, Line: s.Line, Func: s.Func,
				Code: s.Code}}
		if s.Kind == stalls.Write {
			p.Writes = s.What
		}
		all = append(all, p)
	}
	return all
}

// isWorthQuoting reports whether a step is a source line of a live process that can explain a
// failure. Assignments to local variables, and most entries and exits of functions, can't.
func isWorthQuoting(s stalls.Step) bool {
	if s.Note == nil || s.Dead {
		return false
	}
	switch s.Kind {
	case stalls.Begin, stalls.Local:
		return false
	case stalls.Enter:
		return s.On != ""
	case stalls.Return:
		return !s.Helper || token.IsExported(s.Func)
	}
	return true
}

// Goroutine returns the number that the calling goroutine has in [World.ExecutedLines], or 0. A
// goroutine that starts after its end may get the same number.
func (w *World) Goroutine() int {
	if w.sched.director == nil {
		return 0
	}
	_, task := w.sched.director.Steps(w.mark())
	return int(task)
}
