package sim

import (
	"go/token"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// A Passed records one execution of a source line of the code under test. (The goroutine "passed"
// the line; the name is unrelated to passing a test.) A suite can select the [Breach.Quotes] for a
// failure from these records.
type Passed struct {
	contract.SourceLine
	At        time.Duration // the virtual time of the execution
	Goroutine int           // the goroutine's number: see [World.Goroutine]

	Decides bool   // whether the line is a branch condition outside of a small helper function
	True    bool   // whether the condition evaluated to true
	Writes  string // the field of the server's state that the line assigns to, or ""
}

// ExecutedLines returns the noteworthy lines that a machine has executed, such as conditions,
// assignments and waits, in order. They are available only in a traced run of code instrumented by
// the lab command. To limit memory use, it returns only the most recent lines of a long run.
func (w *World) ExecutedLines(machine string) (lines []Passed) {
	if w.sched.director == nil {
		return nil
	}
	steps, _ := w.sched.director.Steps(w.journalMark())
	const maxSteps = 200_000
	for _, step := range steps[max(0, len(steps)-maxSteps):] {
		if !isWorthQuoting(step) || step.Owner.Name != machine {
			continue
		}
		line := Passed{At: step.At, Goroutine: int(step.Task), True: step.True,
			Decides: !step.Helper && (step.Kind == stalls.Condition || step.Kind == stalls.Exit),
			SourceLine: contract.SourceLine{File: step.File, Line: step.Line, Func: step.Func,
				Code: step.Code}}
		if step.Kind == stalls.Write {
			line.Writes = step.What
		}
		lines = append(lines, line)
	}
	return lines
}

// isWorthQuoting reports whether a step is a source line of a live process that can explain a
// failure. Assignments to local variables, and most entries and exits of functions, can't.
func isWorthQuoting(step stalls.Step) bool {
	if step.Note == nil || step.AfterCrash {
		return false
	}
	switch step.Kind {
	case stalls.Begin, stalls.Local:
		return false
	case stalls.Enter:
		return step.On != "" // The line is known to write or signal a variable.
	case stalls.Return:
		return !step.Helper || token.IsExported(step.Func)
	}
	return true
}

// Goroutine returns the number of the calling goroutine in [World.ExecutedLines], or 0 if it has
// none. The number may be reused after the goroutine exits.
func (w *World) Goroutine() int {
	if w.sched.director == nil {
		return 0
	}
	_, task := w.sched.director.Steps(w.journalMark())
	return int(task)
}
