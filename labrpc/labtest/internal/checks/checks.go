// Package checks names the checks that several packages of the kit must recognize.
package checks

// Linearizability is the check of a history. It runs at the end, but finds a wrong answer in the
// middle of the run.
const Linearizability = "linearizability"

// UsesWorld fails when a run calls a method of the Go test, which all seeds share.
const UsesWorld = "a run reports to its World"
