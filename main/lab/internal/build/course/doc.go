// Package course runs our suites against code that was written for the course's labs. The code is
// neither changed nor moved.
//
// A student's repository can't be used as a Go module beside ours: both are called 6.824, and both
// have a package 6.824/raft. The student's kvraft needs the student's Persister and ApplyMsg,
// while our suites need ours. So [Repo.Write] makes a temporary module:
//
//	go.mod                  requires 6.824, which is this tree, and your.code
//	raft/lab_test.go        rafttest.RunCourse(t, raft.Make), with the raft of your.code
//	your.code/go.mod        the repository's go.mod with another module path. It keeps its Go
//	                        version: before Go 1.22, loop iterations shared one variable
//	your.code/raft/raft.go  the repository's file, in which the imports are renamed: labrpc and
//	                        labgob are ours, its other packages are those of your.code, and
//	                        sync, crypto/rand and math/rand/v2 have stand-ins that fit a
//	                        simulation
//
// The copy of the Persister also writes to the simulated disk, so that a server can crash while it
// saves.
//
// Each copied file begins with a //line directive, so the compiler, panics and stack traces name
// the original. go test -overlay would avoid the copies, but the imports would still need
// renaming, and the repository would have to require our module.
//
// The table [editions] lists how the course's testers differ from year to year.
//
// # The labs since 2025
//
// The course's module is now called 6.5840, like ours in main/6.5840. A suite and the code under
// test must share the types of the tester, the clerks and the configurations, so our packages with
// those types replace the repository's. Only raft is tested with the repository's own tester if
// possible, because students change the Persister in it.
//
// In the course of 2026, each server is a process behind a socket. We run all servers in one
// process. So we can't measure the memory of one server, and the goroutines of a killed server
// block forever instead of ending: see package labrpc/labtest/stall. Each server has its own
// package-level variables: see servers.go.
//
// # The repository's own tests
//
// [Repo.WriteOwn] writes a module in which the repository's own tests are scenarios. It also
// replaces package testing, the network and the tester with stand-ins, and a call such as os.Exit
// ends only the run. See package own in labrpc/labtest/standin.
package course
