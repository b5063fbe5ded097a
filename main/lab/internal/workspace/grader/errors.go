package grader

import (
	"errors"
	"fmt"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// Grading distinguishes four kinds of error:
//
//   - a [studentError] earns the submission zero points;
//   - a handin.Refusal leaves the decision to the teacher;
//   - a [fatalError] stops the grading of the whole class;
//   - any other error is the fault of the grader or the machine, and leaves a submission ungraded.

// A studentError is a mistake that prevents all tests from running, such as a compile error.
type studentError struct{ reason contract.Message }

func studentErrorf(format string, args ...any) studentError {
	return studentError{reason: contract.Say(format, args...)}
}

func (e studentError) Error() string { return e.reason.String() }

// Message returns the reason in a form that can be translated.
func (e studentError) Message() contract.Message { return e.reason }

// A fatalError means that results cannot be saved, or that the teacher's settings are wrong.
type fatalError struct{ error }

// fatalFlagError returns a [fatalError] that names the responsible flag, such as "-result".
func fatalFlagError(flag string, err error) error {
	return fatalError{error: fmt.Errorf("%s: %w", flag, err)}
}

// isError reports whether err is or wraps an error of type E.
func isError[E error](err error) bool {
	_, ok := errors.AsType[E](err)
	return ok
}

// MaxOutputLines limits the number of lines of a process's output that a report quotes.
const MaxOutputLines = 60

// firstLines returns the first n lines of text, followed by the number of omitted lines, if any.
func firstLines(text string, n int) string {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	if len(lines) > n {
		lines = append(lines[:n], fmt.Sprintf("… and %d more lines", len(lines)-n))
	}
	return strings.Join(lines, "\n")
}
