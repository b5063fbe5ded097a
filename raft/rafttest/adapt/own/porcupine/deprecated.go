// Package porcupine, for adapters, has moved.
//
// Deprecated: Use 6.824/labrpc/labtest/standin/own/porcupine.
package porcupine

import (
	"io"
	"time"

	moved "6.824/labrpc/labtest/standin/own/porcupine"
)

type (
	Annotation        = moved.Annotation
	CheckResult       = moved.CheckResult
	Event             = moved.Event
	EventKind         = moved.EventKind
	LinearizationInfo = moved.LinearizationInfo
	Model             = moved.Model
	Operation         = moved.Operation
)

const (
	CallEvent   = moved.CallEvent
	ReturnEvent = moved.ReturnEvent
	Unknown     = moved.Unknown
	Ok          = moved.Ok
	Illegal     = moved.Illegal
)

func CheckOperations(model Model, history []Operation) bool {
	return moved.CheckOperations(model, history)
}

func CheckOperationsTimeout(model Model, history []Operation, timeout time.Duration) CheckResult {
	return moved.CheckOperationsTimeout(model, history, timeout)
}

func CheckOperationsVerbose(model Model, history []Operation,
	timeout time.Duration) (CheckResult, LinearizationInfo) {
	return moved.CheckOperationsVerbose(model, history, timeout)
}

func Visualize(model Model, info LinearizationInfo, output io.Writer) error {
	return moved.Visualize(model, info, output)
}

func VisualizePath(model Model, info LinearizationInfo, path string) error {
	return moved.VisualizePath(model, info, path)
}
