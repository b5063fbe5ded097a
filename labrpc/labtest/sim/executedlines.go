package sim

import (
	"go/token"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// An ExecutedLine records one execution of a source line of the code under test. A suite can use
// these records to choose the lines that a failure report quotes.
type ExecutedLine struct {
	contract.SourceLine
	At        time.Duration // the virtual time of the execution
	Goroutine int           // the number of the goroutine that executed the line

	Decides bool   // whether the line is a branch condition outside of a small helper function
	True    bool   // whether the condition evaluated to true
	Writes  string // the field of the server's state that the line assigns to, or ""
}

// ExecutedLines returns the noteworthy lines that a machine has executed, such as conditions,
// assignments and waits, in order. They are available only in a traced run of code instrumented by
// the lab command. To limit memory use, ExecutedLines returns only the most recent lines of a long
// run.
func (w *World) ExecutedLines(machine string) (lines []ExecutedLine) {
	if w.sched.director == nil {
		return nil
	}
	steps, _ := w.sched.director.Steps(w.journalMark())
	const maxSteps = 200_000
	for _, step := range steps[max(0, len(steps)-maxSteps):] {
		if !isWorthQuoting(step) || step.Owner.Name != machine {
			continue
		}
		// A step of the kind Exit is a condition that guards a return or a jump.
		isCondition := step.Kind == stalls.Condition || step.Kind == stalls.Exit
		line := ExecutedLine{
			SourceLine: contract.SourceLine{
				File: step.File, Line: step.Line, Func: step.Func, Code: step.Code,
			},
			At:        step.At,
			Goroutine: int(step.Task),
			Decides:   isCondition && !step.Helper,
			True:      step.True,
		}
		if step.Kind == stalls.Write {
			line.Writes = step.What // For a write, What is the name of the field.
		}
		lines = append(lines, line)
	}
	return lines
}

// isWorthQuoting reports whether a step can help to explain a failure. The step must be a source
// line that ran before its process crashed. Assignments to local variables are excluded, as are
// most entries into and returns from functions.
func isWorthQuoting(step stalls.Step) bool {
	isSourceLine := step.Note != nil
	if !isSourceLine || step.AfterCrash {
		return false
	}
	switch step.Kind {
	case stalls.Begin, stalls.Local:
		return false
	case stalls.Enter:
		return step.On != "" // On lists the variables that the line writes or signals.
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
