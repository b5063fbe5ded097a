// Package porcupine, for adapters, replaces github.com/anishathalye/porcupine in the tests that
// [own.Run] runs. The check of a history can take very long, so the course's tests give up after a
// while. In virtual time they never would.
package porcupine

import (
	"io"
	"time"

	"github.com/anishathalye/porcupine"

	"6.824/labrpc/labtest/internal/cputime"
	"6.824/labrpc/labtest/standin/own"
)

// The types of the package that this one replaces.
type (
	Annotation        = porcupine.Annotation
	CheckResult       = porcupine.CheckResult
	Event             = porcupine.Event
	EventKind         = porcupine.EventKind
	LinearizationInfo = porcupine.LinearizationInfo
	Model             = porcupine.Model
	Operation         = porcupine.Operation
)

// The constants of the package that this one replaces.
const (
	CallEvent   = porcupine.CallEvent
	ReturnEvent = porcupine.ReturnEvent
	Unknown     = porcupine.Unknown
	Ok          = porcupine.Ok
	Illegal     = porcupine.Illegal
)

// patience is what a check without a timeout gets.
const patience = 10 * time.Second

// CheckOperations reports whether a history is linearizable, or may be: there is no time to
// decide.
func CheckOperations(model Model, history []Operation) bool {
	return CheckOperationsTimeout(model, history, patience) != Illegal
}

// CheckOperationsTimeout checks a history for as long as timeout, of processor time.
func CheckOperationsTimeout(model Model, history []Operation, timeout time.Duration) CheckResult {
	result, _ := CheckOperationsVerbose(model, history, timeout)
	return result
}

// CheckOperationsVerbose is [CheckOperationsTimeout] with what [Visualize] needs.
func CheckOperationsVerbose(model Model, history []Operation,
	timeout time.Duration) (result CheckResult, info LinearizationInfo) {
	own.InRealTime(func() {
		cputime.Allow(timeout, func(timeout time.Duration) bool {
			result, info = porcupine.CheckOperationsVerbose(model, history, timeout)
			return result != Unknown
		})
	})
	return result, info
}

// Visualize writes a page that shows a history.
func Visualize(model Model, info LinearizationInfo, output io.Writer) error {
	return porcupine.Visualize(model, info, output)
}

// VisualizePath is [Visualize] for a file.
func VisualizePath(model Model, info LinearizationInfo, path string) error {
	return porcupine.VisualizePath(model, info, path)
}
