// Package course runs this library's test suites against a student's repository for MIT's course
// 6.824 (now 6.5840). The repository is never modified.
//
// The repository can't simply import the library. Both modules are called 6.824, and both have a
// package 6.824/raft: the student's kvraft needs the student's version, while the suites need the
// library's. So [Repo.Write] generates a temporary module that contains a renamed copy:
//
//	go.mod                  requires the library (6.824) and the copy (your.code)
//	raft/lab_test.go        calls rafttest.RunCourse(t, raft.Make) with the copied Raft
//	your.code/go.mod        the repository's go.mod, with the new module path
//	your.code/raft/raft.go  the repository's file, with rewritten imports
//
// The copy keeps the repository's Go version, because the meaning of loop variables changed in Go
// 1.22. It imports the library's labrpc and labgob in place of the repository's. Some standard
// packages, such as sync and crypto/rand, are replaced by stand-ins: packages with the same API
// that work in a simulation. The copied Persister also writes to the simulated disk, so that a
// server can crash in the middle of a save.
//
// Each copied file begins with a //line directive, so compiler errors and stack traces name the
// original file. "go test -overlay" would avoid the copies, but the imports would still need
// rewriting, and the repository would have to require the library.
//
// Package syllabus describes the labs, and how the course's tests differ from year to year.
//
// # The labs since 2025
//
// Since 2025, the course provides a package tester1, called the tester, which starts servers and
// connects them. A suite and the code under test must agree on the types of the tester, the clerks
// and the shard configurations. The library's nested module 6.5840 therefore replaces the packages
// that declare these types. Only the raft lab uses the repository's own tester if possible,
// because students modify the Persister in that package.
//
// In the course of 2026, each server is a separate process. The suites still run all servers in
// one process, and give each server its own package-level variables (see serverisolation.go). As a
// result, they can't measure the memory of a single server, and the goroutines of a killed server
// block forever instead of exiting (see package labrpc/labtest/stall).
//
// # The repository's own tests
//
// [Repo.WriteRepoTests] generates a module that runs the repository's own tests in the simulator.
// It also replaces package testing, the network and the tester, and makes calls such as os.Exit
// end only the current test run. See package labrpc/labtest/standin/own.
package course
