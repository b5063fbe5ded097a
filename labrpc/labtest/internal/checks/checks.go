// Package checks holds the names of the checks and counters that several packages of labtest must
// recognize. It has no imports, so that any of those packages can use it.
package checks

// Linearizability names the check that the clients' operations are linearizable. The check is made
// at the end of a run, but the wrong answer that it finds may have been given at any time.
const Linearizability = "linearizability"

// TraceWritten names the check that fails if the trace of a run can't be written.
const TraceWritten = "trace"
