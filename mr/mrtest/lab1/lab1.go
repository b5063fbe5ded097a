// Package lab1 is the conformance suite for a MapReduce with the course's API. It simulates the
// coordinator and workers: processes that share files and call each other with net/rpc.
//
// That needs the stand-ins of package standin in the code under test, so this suite is for lab
// run, which rewrites a copy of the code. Under go test, use mrtest.RunCourse.
package lab1

import (
	"slices"
	"testing"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
)

// Socket is the name of the coordinator's socket, which the code gets as an argument since 2026.
const Socket = "/tmp/5840-mr-socket"

// Finisher is a coordinator with the course's API.
type Finisher interface{ Done() bool }

// KeyValue is the course's, in whatever package.
type KeyValue interface {
	~struct {
		Key   string
		Value string
	}
}

// A program is the code under test.
type program struct {
	coordinator func(files []string, nReduce int) Finisher
	worker      func(mapf func(file, contents string) []pair,
		reducef func(key string, values []string) string)
}

// RunCourse runs the suite on the course's MakeCoordinator and Worker, each scenario as a subtest.
func RunCourse[C Finisher, KV KeyValue](t *testing.T,
	coordinator func(files []string, nReduce int) C,
	worker func(mapf func(string, string) []KV, reducef func(string, []string) string),
	opts ...labtest.Option) {
	t.Helper()
	suite(program{
		coordinator: func(files []string, n int) Finisher { return coordinator(files, n) },
		worker: func(mapf func(string, string) []pair, reducef func(string, []string) string) {
			worker(func(file, contents string) []KV {
				all := []KV{}
				for _, p := range mapf(file, contents) {
					all = append(all, KV(p))
				}
				return all
			}, reducef)
		},
	}, opts...).Run(t)
}

// A scenario runs one job.
type scenario = labtest.Spec[setup, *job]

func suite(code program, opts ...labtest.Option) *labtest.Suite {
	s := labtest.NewSuite("mr", nil, append([]labtest.Option{labtest.Learners()}, opts...)...)
	s.TellsFaults = true
	s.Stages = []labtest.Stage{{Name: "1"}}
	s.Span = time.Minute // the job is the load
	course := courseTests(s)
	labtest.Fixture[setup, *job]{
		Seeds: 2, Limit: time.Hour,
		Start:  func(w *sim.World, how setup) *job { return newJob(w, s, code, how) },
		Finish: (*job).run,
		Recover: func(j *job) {
			j.lastFault.Store(int64(j.Now()))
			j.limit, j.overdue = 0, nil
			for _, m := range j.machines {
				j.Go("a new shell of "+m.Name(), func(a *sim.Actor) { j.supervise(a, m, 0) })
			}
			j.awaitCoordinator()
			if j.overdue != nil {
				j.overdue()
			}
		},
		// A replay has the faults that the scenario has caused as data, so it only runs the job.
		Play: func(w *sim.World, how setup, nodes int) func(*sim.Actor, sim.Operation) {
			w.Assert(nodes == 0 || nodes == 1+how.workers, sim.CheckValidCase,
				"the scenario has %d machines, not %d", 1+how.workers, nodes)
			j := newJob(w, s, code, how)
			w.Go("the job", func(a *sim.Actor) {
				j.Actor = a
				j.run()
			})
			return func(*sim.Actor, sim.Operation) {}
		},
	}.Add(s, slices.Concat(course, faultTests())...)
	for i, test := range course {
		s.Scenarios[i].Confirm = confirmation(s, code, test)
	}
	return s
}
