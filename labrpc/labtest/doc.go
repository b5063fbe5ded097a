// Package labtest runs test suites for distributed systems in a simulated world.
//
// A [Suite] is a list of named [Scenario]s. A scenario is a function over a [sim.World], which has
// machines, a network, disks and a clock of its own. The suite runs each scenario with many seeds,
// repeats some of them to check that one seed has one history, and reports failures with all that
// is needed to see them again:
//
//	var suite = labtest.Suite{Name: "echo", Scenarios: []labtest.Scenario{{
//		Name: "TestEcho", Doc: "an echo comes back", Seeds: 10,
//		Run: func(w *sim.World) { ... },
//	}}}
//
//	func TestEcho(t *testing.T) { suite.Test(t) }
//
// GUIDE.md, beside this file, builds a lab from an empty folder. The suites of the labs share
// three more things: a [Fixture] starts the system for each of a suite's scenarios, a
// [sim.Workload] runs the clients, and [sim.World.Require] ends a scenario whose expectation is
// not met.
//
// # Testing other people's code
//
// A suite for foreign implementations lists the abilities that its scenarios need. [Can] and
// [Cannot] say what an implementation has, [MayDiffer] and [MayLeak] what it does not promise, and
// [Learners] that it was written for the course. Scenarios that need more are skipped, and say so.
// A run in which too little happened to test anything, perhaps because the implementation is
// slower than the lab's own, is reported as "could not be tried" and does not fail, unless the
// suite is [Strict].
//
// # Packages
//
//   - [6.824/labrpc/labtest/sim]: the world, its machines, processes and actors.
//   - [6.824/labrpc/labtest/fault]: what goes wrong, as data.
//   - [6.824/labrpc/labtest/hunt]: strikes the leader at the worst moments.
//   - [6.824/labrpc/labtest/disk]: disks that forget, tear, fail and are slow.
//   - [6.824/labrpc/labtest/linear]: is a history linearizable, and if not, why?
//   - [6.824/labrpc/labtest/shrink]: makes a failure smaller.
//   - [6.824/labrpc/labtest/trace] and [6.824/labrpc/labtest/view]: recorded runs, and pictures of
//     them.
//   - [6.824/labrpc/labtest/tier]: the tests and seeds that a plain go test leaves for later.
//   - [6.824/labrpc/labtest/contract]: what test binaries and the lab command tell each other.
//
// The flags of test binaries, such as -lab.seed, are in flags.go.
package labtest
