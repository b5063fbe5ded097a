// Package step, for study, runs protocols that are written as pure step functions. This package is
// not a stable API.
//
// A [Core] is one participant of a protocol: a replica or a client. It has no goroutines, clock,
// disk or network. Each event goes to its Step, which answers with records to write, messages to
// send and events to report. So a core can be read alongside its paper, and be tested without a
// network.
//
// A [Node] runs a core on a machine. It does what every protocol needs and easily gets wrong:
// nothing that depends on a record leaves the node before the record is durable, and after a crash
// the core starts from exactly what was written. It also guards against an operator's mistakes: a
// disk knows its [Identity], and so does each message of a named cluster.
package step
