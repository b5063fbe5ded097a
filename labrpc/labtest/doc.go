// Package labtest runs test suites for distributed systems in a simulated world. Use it to test a
// protocol of your own under lost messages and crashes, with failures that repeat from a seed.
//
// A [Suite] is a named list of scenarios. A [Scenario] is a function of a [sim.World], which has
// its own machines, network, disks and clock. The suite runs each scenario with many seeds, runs
// some seeds twice to check that they are deterministic, and reports each failure with a command
// that reproduces it:
//
//	var suite = labtest.Suite{Name: "echo", Scenarios: []labtest.Scenario{{
//		Name: "TestEcho", Doc: "an echo comes back", Seeds: 10,
//		Run: func(w *sim.World) { ... },
//	}}}
//
//	func TestEcho(t *testing.T) { suite.Test(t) }
//
// GUIDE.md, in this directory, is a tutorial that builds a lab (a system and its test suite) from
// scratch. Larger suites also use a [Fixture] to start the system for each scenario, a
// [sim.Workload] to run the clients, and [sim.World.Require] to end a scenario whose expectation
// is not met. The flags of test binaries, such as -lab.seed, are declared in flags.go.
//
// # Terms
//
//   - A run is one execution of a scenario with one seed. Its history is the sequence of its
//     events, and its digest is a hash of the history. A trace is a file with the events.
//   - A story is the timeline in a failure report: a line for each noteworthy event.
//   - A case is a file that reproduces a failure, usually after shrinking. Shrinking
//     removes the faults and requests that are not needed for the failure.
//   - Added faults are those that the user adds to all scenarios with -lab.inject.
//   - The reference is this project's own implementation of a lab.
//   - The course is MIT 6.824, whose tests some scenarios reproduce.
//
// # Testing other people's code
//
// Each scenario lists the abilities that it needs, and is skipped if the implementation lacks one.
// The options [Can] and [Cannot] declare an implementation's abilities, [MayDiffer] and [MayLeak]
// relax checks, and [Learners] marks code that was written for the course. Sometimes too little
// happens in a run to test anything, perhaps because the implementation is slower than the
// reference. Such a run is reported as "could not be tried", and fails only if the suite is
// [Strict].
//
// # Packages
//
// The simulator:
//
//   - [6.824/labrpc/labtest/sim]: the world, with its machines, processes and actors.
//   - [6.824/labrpc/labtest/fault]: faults and schedules of faults, as data.
//   - [6.824/labrpc/labtest/hunt]: faults that hit a leader at critical moments.
//   - [6.824/labrpc/labtest/disk]: disks that lose, tear, fail and delay writes.
//   - [6.824/labrpc/labtest/linear]: checks linearizability, and explains violations.
//
// The runner, which is this package, and its helpers:
//
//   - [6.824/labrpc/labtest/shrink]: minimizes a failing run.
//   - [6.824/labrpc/labtest/tier]: divides tests and seeds into a quick and a long tier.
//   - [6.824/labrpc/labtest/figure]: measures what an implementation costs.
//   - [6.824/labrpc/labtest/freeport]: chooses TCP ports for tests with real processes.
//
// Support for users' code, which the lab command rewrites and instruments:
//
//   - [6.824/labrpc/labtest/standin]: replacements for packages such as sync and crypto/rand.
//   - [6.824/labrpc/labtest/stall]: the hooks at which instrumented goroutines can be delayed.
//   - [6.824/labrpc/labtest/cover]: records which blocks of code have run.
//   - [6.824/labrpc/labtest/testnames]: selects scenarios by their names in an assignment.
//
// Formats and pages:
//
//   - [6.824/labrpc/labtest/contract]: the data that test binaries and the lab command exchange.
//   - [6.824/labrpc/labtest/trace]: the file format of recorded runs.
//   - [6.824/labrpc/labtest/view]: converts a trace to a web page, or to other formats.
//   - [6.824/labrpc/labtest/words]: the texts of pages and commands, in English and Chinese.
//   - [6.824/labrpc/labtest/traceback]: parses Go's stack traces.
//   - [6.824/labrpc/labtest/textfile]: reads text files in UTF-8 or UTF-16, with any line ending.
//   - [6.824/labrpc/labtest/shell]: quotes the commands that reports print.
//
// Package [6.824/labrpc/labtest/twophase] is the example that GUIDE.md builds.
package labtest
