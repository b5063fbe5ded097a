// Package adapt lets the suites run against Rafts that were not written for them. This package is
// not a stable API.
//
// Code written for the course's labs has types of its own: a Persister, which is its disk, and an
// ApplyMsg, often with more fields than the course's. Over the years the course has changed their
// methods and fields, too. So this package looks at them by name, at run time, and nobody has to
// write an adapter by hand. The suites' functions RunCourse are built on it.
//
// Libraries have APIs of their own, and need an adapter with the methods of rafttest.Raft. What
// all of these adapters need is here: a place for terms, votes and entries ([Store]), commands as
// bytes ([Encode]), their numbers in a log that has other entries, too ([Numbers]), and a queue in
// front of the service ([Deliver]). The module main/foreign has examples.
package adapt
