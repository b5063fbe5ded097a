// Package mrtest is the conformance suite for MapReduce. [Suite] runs deterministic scenarios in
// a simulated world, and [Commands.Check] runs the course's checks on real processes. Both accept
// any implementation; the test of package tinymr shows how. Package lab1 simulates the processes
// of code for the course.
//
// The scenarios don't rely on an implementation's timing. They watch its calls and file
// operations, and pause or crash workers at the moments that matter. Timeouts are up to the
// implementation, as long as a task that takes 5 s is not repeated, which is also the course's
// rule.
package mrtest

import (
	"context"
	"math/rand/v2"
	"testing"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
	"6.824/mr"
	"6.824/mr/mrtest/internal/jobcheck"
	"6.824/mr/store"
)

// Coordinator hands out the tasks of a job. Its RPC handlers are its methods of the form
// func(args, *reply), as labrpc.MakeService finds them.
type Coordinator interface {
	// Done reports whether the job is over: all output is in place.
	Done() bool
	// Kill stops the coordinator and all its goroutines.
	Kill()
}

// Counter is a coordinator that sums the counters of all tasks (the paper's §4.9).
type Counter interface{ Counters() map[string]int64 }

// CoordinatorEnv is the environment of a coordinator.
type CoordinatorEnv struct {
	Process *sim.Process         // the simulated process that it runs in
	Files   []string             // the input, one map task each
	Reduces int                  // number of reduce tasks
	Store   store.Store          // for the output, mr-out-*; shared with all workers
	Journal mr.Journal           // outlives the coordinator
	Hosts   func(m int) []string // the hosts that have the input of a map task
	Skip    bool                 // skip bad records
}

// WorkerEnv is the environment of a worker.
type WorkerEnv struct {
	Process *sim.Process      // the simulated process that it runs in
	End     *labrpc.ClientEnd // connects it to the coordinator
	App     mr.App            // the functions; App.Functions has them with the course's signatures
	Store   store.Store       // for intermediate and output files; shared by all
	// Input opens an input file.
	Input func(name string) (store.Source, error)
	// Done must be called with the job's result if the implementation has the ability Results:
	// the names of the output files and the sums of the counters.
	Done func(outputs []string, counters map[string]int64)
}

// Rand returns the worker's own source of random numbers.
func (e WorkerEnv) Rand() *rand.Rand { return e.Process.Rand("mr") }

// Implementation is an implementation of MapReduce under test.
type Implementation struct {
	// Coordinator starts a coordinator. It may fail if its disk does.
	Coordinator func(CoordinatorEnv) (Coordinator, error)
	// Worker works until the context ends or the job is over. It may also return if a call to the
	// coordinator fails, or with an error; the suite then starts another worker.
	Worker func(context.Context, WorkerEnv) error
}

// Abilities beyond the course's lab. An implementation has those that it claims with
// [labtest.Can].
const (
	// a task may take longer than the timeout of a worker
	Heartbeats  labtest.Ability = "heartbeats"
	Journal     labtest.Ability = "journal"      // a job survives crashes of its coordinator
	Reexecution labtest.Ability = "re-execution" // lost or corrupt map output is made again
	Backups     labtest.Ability = "backups"      // stragglers get backup tasks
	// bad records are skipped, even if they kill workers
	Skipping   labtest.Ability = "skipping"
	Locality   labtest.Ability = "locality"   // map tasks run where their input is
	Durability labtest.Ability = "durability" // completed work survives a power failure
	Sorting    labtest.Ability = "sorting"    // the keys in each output file are sorted
	// workers learn the job's result: see WorkerEnv.Done
	Results labtest.Ability = "results"
	// the job survives broken disks and operators' mistakes, or the coordinator stops and returns
	// the reason from a method Err
	Mishaps labtest.Ability = "mishaps"
)

// Suite returns the suite for an implementation.
func Suite(im Implementation, opts ...labtest.Option) *labtest.Suite {
	s := labtest.NewSuite("mr", []labtest.Ability{labtest.Machines}, opts...)
	const givesUp = "a coordinator whose disk does not work may give its job up"
	s.Excludes = map[string]string{"disk-faults": givesUp, "hung-disks": givesUp}
	const mostWorkers = 6
	machines := []string{coordinator}
	for i := range mostWorkers {
		machines = append(machines, workerName(i))
	}
	s.Targets = jobcheck.Targets(machines)
	s.Narrate(newNarrator)
	s.Span = time.Minute // the job is the load
	labtest.Fixture[setup, *cluster]{
		Seeds: 10, Limit: 3 * time.Hour,
		Start:  func(w *sim.World, job setup) *cluster { return newCluster(w, s, im, job) },
		Finish: (*cluster).finish,
		Recover: func(c *cluster) {
			c.disarm()
			co, ok := c.running().(interface{ Err() error })
			if c.running() == nil || (ok && co.Err() != nil) {
				c.main.Crash(disk.Keep) // it has given up on its disk
				c.main.Start()
			}
			for i, m := range c.workers {
				if !c.isWorking(i) { // it has given up, and nobody has restarted it
					c.restart(m, 0)
				}
			}
			c.finish()
		},
	}.Add(s, scenarios()...)
	return s
}

// Run runs the whole suite, each scenario as a subtest.
func Run(t *testing.T, im Implementation, opts ...labtest.Option) {
	t.Helper()
	Suite(im, opts...).Run(t)
}

// scenario runs one job.
type scenario = labtest.Spec[setup, *cluster]

// setup describes a job and its cluster. Zero numbers select the defaults.
type setup struct {
	Files, Reduces, Workers int

	LocalDisks bool // a worker's files are unavailable while it is down
	Skip       bool // the coordinator skips bad records
	Poison     bool // Map panics at one record
	Deadly     bool // the poisoned record kills the process, instead of causing a panic
	Nonces     bool // Map also emits pairs that differ from call to call
	Odd        bool // keys and values contain all kinds of characters
}
