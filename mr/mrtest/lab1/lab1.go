// Package lab1 is the conformance suite for a MapReduce with the course's API. It simulates the
// coordinator and the workers as processes that share files and call each other with net/rpc. This
// package is not a stable API.
//
// The code under test must use the replacements for os, net and other standard packages in
// mr/mrtest/standin. The command "lab run" rewrites a copy of the code to do so. Under plain
// "go test", use mrtest.RunCourse instead.
package lab1

import (
	"slices"
	"testing"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/mr/mrtest/internal/jobcheck"
)

// Socket is the name of the coordinator's socket. Since 2026 the course passes it as an argument.
const Socket = "/tmp/5840-mr-socket"

// Finisher is a coordinator with the course's API.
type Finisher interface{ Done() bool }

// KeyValue matches the course's KeyValue type, whichever package declares it.
type KeyValue interface {
	~struct {
		Key   string
		Value string
	}
}

// These are the course's types for applications, independent of the user's package.
type (
	pair       = struct{ Key, Value string }
	mapFunc    func(file, contents string) []pair
	reduceFunc func(key string, values []string) string
)

// A program holds the entry points of the code under test.
type program struct {
	coordinator func(files []string, nReduce int) Finisher
	worker      func(mapFunc, reduceFunc)
}

// RunCourse runs the suite on the course's MakeCoordinator and Worker, each scenario as a subtest.
func RunCourse[C Finisher, KV KeyValue](t *testing.T,
	coordinator func(files []string, nReduce int) C,
	worker func(mapf func(string, string) []KV, reducef func(string, []string) string),
	opts ...labtest.Option) {
	t.Helper()
	code := program{
		coordinator: func(files []string, n int) Finisher { return coordinator(files, n) },
		worker: func(mapf mapFunc,
			reducef reduceFunc) {
			worker(adaptMap[KV](mapf), reducef)
		},
	}
	newSuite(code, opts...).Run(t)
}

// adaptMap makes a Map function return the user's own KeyValue type.
func adaptMap[KV KeyValue](mapf mapFunc) func(file, contents string) []KV {
	return func(file, contents string) []KV {
		converted := []KV{}
		for _, p := range mapf(file, contents) {
			converted = append(converted, KV(p))
		}
		return converted
	}
}

// A scenario is a test that runs one job. Its Run function only sets up the faults. The suite
// starts the job afterwards.
type scenario = labtest.Spec[setup, *job]

// newSuite returns a suite with the course's tests and the additional tests of fault tolerance.
func newSuite(code program, opts ...labtest.Option) *labtest.Suite {
	opts = append([]labtest.Option{labtest.Learners()}, opts...)
	suite := labtest.NewSuite("mr", nil, opts...)
	suite.TellsFaults = true
	suite.Targets = jobcheck.Targets(
		[]string{"coordinator", "worker/0", "worker/1", "worker/2", "worker/3"})
	suite.Stages = []labtest.Stage{{Name: "1"}}
	suite.Span = time.Minute // there are no clients, so faults are spread over the job itself

	fixture := labtest.Fixture[setup, *job]{
		Seeds:   2,
		Limit:   time.Hour,
		Start:   func(w *sim.World, config setup) *job { return newJob(w, suite, code, config) },
		Finish:  (*job).run,
		Recover: (*job).resumeAfterFaults,
		// A replay injects the recorded faults itself, and a job has no client operations. So
		// Play only has to run the job.
		Play: func(w *sim.World, config setup, nodes int) func(*sim.Actor, sim.Operation) {
			machines := 1 + config.numWorkers
			w.Ensure(nodes == 0 || nodes == machines, sim.CheckValidCase,
				"the scenario has %d machines, not %d", machines, nodes)
			j := newJob(w, suite, code, config)
			w.Go("the job", func(a *sim.Actor) {
				j.Actor = a
				j.run()
			})
			return func(*sim.Actor, sim.Operation) {}
		},
	}
	course := courseTests(suite)
	fixture.Add(suite, slices.Concat(course, faultTests())...)
	for i, test := range course {
		suite.Scenarios[i].Confirm = newConfirmation(suite, code, test)
	}
	return suite
}
