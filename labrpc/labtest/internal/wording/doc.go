// Package wording puts faults, clients and operations into ordinary words, for reports and pages.
// Traces and cases use a compact notation instead, such as "crash raft/1 lose". That notation is
// part of a run's digest, so it can't change. The wording can.
package wording
