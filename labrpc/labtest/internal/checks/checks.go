// Package checks names the checks that several packages of the kit must recognize.
package checks

// Linearizability is the check of a history. It runs at the end, but finds a wrong answer in the
// middle of the run.
const Linearizability = "linearizability"

// TraceWritten is the check that fails when the trace of a run can't be written.
const TraceWritten = "trace"
