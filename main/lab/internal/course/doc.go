// Package course runs our suites against code that was written for the course's labs. The code is
// neither changed nor moved.
//
// A repository of the course can't be used as a Go module beside ours: both are called 6.824, and
// both have a package 6.824/raft. Its raft has types of its own (Persister, ApplyMsg) that its
// kvraft needs, and our suites need ours. So [Repo.Write] makes a temporary module:
//
//	go.mod                  requires 6.824, which is this tree, and your.code
//	raft/lab_test.go        rafttest.RunCourse(t, raft.Make), with the raft of your.code
//	your.code/go.mod        that of the repository under another name, so that its version of the
//	                        language holds: before Go 1.22, loop iterations shared one variable
//	your.code/raft/raft.go  the repository's file, in which the imports are renamed: labrpc and
//	                        labgob are ours, its other packages are those of your.code, and
//	                        sync, crypto/rand and math/rand/v2 have stand-ins that fit a
//	                        simulation
//
// The methods of the repository's Persister also write to the simulated disk, so that a server can
// crash in the middle of that.
//
// Each copy begins with a //line directive, so the compiler, panics and stack traces name the
// original file. go test -overlay could do without the copies, but not without the renaming, and
// the repository would have to require our module.
//
// What the testers of the years do differently is in one table, [editions].
//
// # The labs since 2025
//
// The module is called 6.5840 now, as is ours in main/6.5840, whose packages have the types that a
// suite and the code under test share: those of the tester, the clerks and the configurations. So
// they take the places of the repository's. Only raft is tested with the repository's own tester
// if possible, because students change the Persister there.
//
// In 2026 each server is a process behind a socket. Here all are in one process. So the memory of
// one server can't be measured, and the goroutines of a server that is killed do not end, but
// block for good: see package labrpc/labtest/stall.
//
// # Their own tests
//
// [Repo.WriteOwn] writes a module in which the repository's own tests are scenarios. Their package
// testing, network and tester have stand-ins too, and what would end the process ends the run. See
// package own in labrpc/labtest/standin.
package course
