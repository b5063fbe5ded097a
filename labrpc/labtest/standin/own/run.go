// Package own, for adapters, runs a course repository's own tests in a simulated world, for lab
// run -own, which gave it its name: minutes take seconds, and a seed brings a failure back.
//
// The tests are written for real time and package testing, and are not changed. The packages
// testing and labrpc below this one replace those that they import. So [Run] makes each test a
// scenario whose network is that of the world, and a failed test is a violation.
package own

import (
	"os"
	"sync/atomic"
	"testing"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
)

// A Test is a test of the repository.
type Test struct {
	Name string
	Doc  string // what it tries, in a line
	Skip string // why it can't run, "" if it can
	Func func(*T)
}

// current is the world of the run. The tests don't know it, and ask for a network by a function
// without arguments: so a process can have one run at a time.
var current atomic.Pointer[sim.World]

// Run runs the tests of a package as scenarios.
func Run(t *testing.T, suite string, tests []Test) {
	s := labtest.NewSuite(suite, nil, labtest.Learners())
	stalls := sim.NoStalls
	if os.Getenv("LAB_STALLS") != "" { // lab run -stalls; long ones would break the tests' timing
		stalls = sim.BriefStalls
	}
	for _, test := range tests {
		s.Add(labtest.Scenario{Name: test.Name, Doc: test.Doc, Skip: test.Skip, Course: true,
			Stalls: stalls, Run: func(w *sim.World) {
				current.Store(w)
				t := &T{name: test.Name, world: w}
				defer t.cleanup()
				test.Func(t)
			}})
	}
	t.Cleanup(func() { current.Store(nil) })
	s.Run(t)
}
