// Package own runs a course repository's own tests in the simulator, as requested by "lab run
// -own". In virtual time, tests that take minutes finish in seconds, and a failure can be
// reproduced from its seed. This package is not a stable API.
//
// The tests need no changes. The lab command redirects their imports of testing, labrpc and
// porcupine to the subpackages of this package. [Run] then runs each test as a scenario on the
// simulated network, and reports a test failure as a failure of the simulated run.
package own

import (
	"os"
	"sync/atomic"
	"testing"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
)

// A Test is one test function of the repository.
type Test struct {
	Name string
	Doc  string // one-line description
	Skip string // reason to skip the test; empty if the test can run
	Func func(*T)
}

// currentWorld is the simulated world of the running test. It has to be global, because tests call
// functions such as MakeNetwork without arguments. So a process can run only one test at a time.
var currentWorld atomic.Pointer[sim.World]

// Run runs tests as the scenarios of a suite with the given name.
func Run(t *testing.T, suiteName string, tests []Test) {
	// "lab run -stalls" sets this variable to request random delays of goroutines. Only brief
	// delays are used, because long ones would break the tests' timing assumptions.
	stallMode := sim.NoStalls
	if os.Getenv("LAB_STALLS") != "" {
		stallMode = sim.BriefStalls
	}

	// The option Learners declares that the code was written for the course. Such code may leak
	// goroutines, and its runs need not be deterministic.
	suite := labtest.NewSuite(suiteName, nil, labtest.Learners())
	for _, test := range tests {
		suite.Add(labtest.Scenario{
			Name:   test.Name,
			Doc:    test.Doc,
			Skip:   test.Skip,
			Course: true, // The scenario is one of the course's tests.
			Stalls: stallMode,
			Run:    test.run,

			ReplaysToEnd: true, // Only at its end is a test known to pass.
		})
	}
	t.Cleanup(func() { currentWorld.Store(nil) })
	suite.Run(t)
}

// run runs the test once, in the given world.
func (test Test) run(world *sim.World) {
	currentWorld.Store(world)
	t := &T{name: test.Name, world: world}
	defer t.runCleanups()
	test.Func(t)
}
