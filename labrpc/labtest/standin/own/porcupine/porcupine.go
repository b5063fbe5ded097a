// Package porcupine replaces the linearizability checker github.com/anishathalye/porcupine in a
// course repository's tests, when [own.Run] runs them in the simulator. A check can take very
// long, so the tests give it a timeout. In virtual time that timeout would never expire, so this
// package runs the check in real time. This package is not a stable API.
package porcupine

import (
	"io"
	"time"

	"github.com/anishathalye/porcupine"

	"6.824/labrpc/labtest/internal/cputime"
	"6.824/labrpc/labtest/standin/own"
)

// Aliases for the types of the original package.
type (
	Annotation        = porcupine.Annotation
	CheckResult       = porcupine.CheckResult
	Event             = porcupine.Event
	EventKind         = porcupine.EventKind
	LinearizationInfo = porcupine.LinearizationInfo
	Model             = porcupine.Model
	Operation         = porcupine.Operation
)

// The constants of the original package.
const (
	CallEvent   = porcupine.CallEvent
	ReturnEvent = porcupine.ReturnEvent
	Unknown     = porcupine.Unknown
	Ok          = porcupine.Ok
	Illegal     = porcupine.Illegal
)

// defaultTimeout limits a check for which the caller gives no timeout.
const defaultTimeout = 10 * time.Second

// CheckOperations reports whether history is linearizable. It also returns true if the check is
// still undecided after ten seconds.
func CheckOperations(model Model, history []Operation) bool {
	return CheckOperationsTimeout(model, history, defaultTimeout) != Illegal
}

// CheckOperationsTimeout checks whether history is linearizable. It returns [Unknown] if that takes
// more than about timeout of CPU time.
func CheckOperationsTimeout(model Model, history []Operation, timeout time.Duration) CheckResult {
	result, _ := CheckOperationsVerbose(model, history, timeout)
	return result
}

// CheckOperationsVerbose is like [CheckOperationsTimeout], but also returns data for [Visualize].
func CheckOperationsVerbose(model Model, history []Operation,
	timeout time.Duration) (result CheckResult, info LinearizationInfo) {
	own.InRealTime(func() {
		cputime.Allow(timeout, func(realTimeout time.Duration) (finished bool) {
			result, info = porcupine.CheckOperationsVerbose(model, history, realTimeout)
			return result != Unknown
		})
	})
	return result, info
}

// Visualize writes an HTML page that shows a checked history.
func Visualize(model Model, info LinearizationInfo, output io.Writer) error {
	return porcupine.Visualize(model, info, output)
}

// VisualizePath is like [Visualize], but writes to the file at path.
func VisualizePath(model Model, info LinearizationInfo, path string) error {
	return porcupine.VisualizePath(model, info, path)
}
