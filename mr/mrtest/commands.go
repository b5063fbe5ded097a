//go:build !js

package mrtest

import (
	"cmp"
	"context"
	"os/exec"
	"regexp"
	"sync"
	"testing"
	"time"
)

// Commands are the commands of an implementation whose coordinator and workers are processes. They
// run in a directory that is theirs alone, and MR_SOCKET in their environment names a Unix socket
// there. Build them with -race, as the course does.
type Commands struct {
	Coordinator func(ctx context.Context, files ...string) *exec.Cmd
	// Worker runs one of the course's applications: wc, indexer, mtiming, rtiming, jobcount,
	// early_exit, crash or nocrash.
	Worker func(ctx context.Context, app string) *exec.Cmd
	// Sequential leaves the output of a sequential run in mr-out-0.
	Sequential func(ctx context.Context, app string, files ...string) *exec.Cmd
	// Timescale is passed on as MR_TIMESCALE, for applications that sleep. 0 means 1.
	Timescale float64
	// AnyExit accepts workers that fail once the job is over: the course's do when they can't
	// reach the coordinator any more.
	AnyExit bool
}

// The bounds on the real time of a check.
const (
	checkWithin = 100 * time.Second
	// A third of the calls crash, and each crash may cost the course's timeout of 10 s. Correct
	// code needs more than 100 s in one of a few hundred jobs, and this long in one of 400,000.
	crashWithin = 180 * time.Second
)

// Check runs the checks of the course's test-mr.sh, each as a subtest.
func (c Commands) Check(t *testing.T) {
	t.Helper()
	(&checker{Commands: c}).runAll(t)
}

// checkAnySocket is [Commands.Check] for a coordinator that may have an address of its own. Its
// process must begin by creating [startedFile].
func (c Commands) checkAnySocket(t *testing.T) {
	t.Helper()
	// A coordinator gets this long to listen at MR_SOCKET, once its process has started. On a busy
	// machine, that start alone may take longer.
	const listenWithin = 3 * time.Second
	all := &checker{Commands: c, inputsAbove: true, inTurn: true}
	all.perform(checkWithin, func(s *stage) {
		s.run("the coordinator", s.Coordinator(s.ctx, s.files...))
		all.inTurn = !s.appears(startedFile, coordinatorWithin) ||
			!s.appears(socketFile, listenWithin)
	})
	all.runAll(t)
}

func (c *checker) runAll(t *testing.T) {
	t.Helper()
	for _, app := range []string{"wc", "indexer"} {
		c.runTest(t, app, checkWithin, func(s *stage) {
			s.job(app, 3)
			s.ensureSame(s.sequential(app), s.output(), notSequential)
		})
	}
	c.runTest(t, "map parallelism", checkWithin, func(s *stage) {
		s.job("mtiming", 2)
		out := s.output()
		s.ensure(countLines(out, `times-`) == 2, "not both workers have mapped:\n%s", out)
		s.ensure(countLines(out, `parallel-.* 2`) > 0, "map tasks did not run in parallel")
	})
	c.runTest(t, "reduce parallelism", checkWithin, func(s *stage) {
		s.job("rtiming", 2)
		out := s.output()
		s.ensure(countLines(out, `[a-z] 2`) >= 2, "reduce tasks did not run in parallel:\n%s", out)
	})
	c.runTest(t, "job count", checkWithin, func(s *stage) {
		s.job("jobcount", 4)
		s.ensureSame("a 8\n", s.output(), "map tasks were not run once each")
	})
	c.runTest(t, "early exit", checkWithin, firstExit)
	c.runTest(t, "crash", crashWithin, crashingWorkers)
}

const notSequential = "the output is not the sequential one"

// countLines returns how many lines of a text begin with a match of the pattern.
func countLines(text, pattern string) int {
	return len(regexp.MustCompile(`(?m)^`+pattern).FindAllString(text, -1))
}

// firstExit checks that the output is complete when the first process exits.
func firstExit(s *stage) {
	coordinator, workers := s.start("early_exit", 3)
	all := append(workers, coordinator)
	exited := make(chan string, len(all))
	var waiters sync.WaitGroup
	for _, p := range all {
		waiters.Go(func() {
			_ = p.wait() // Only the output counts here.
			exited <- p.name
		})
	}
	first, then := <-exited, s.output()
	waiters.Wait()
	s.ensureSame(then, s.output(), "the output has changed after "+first+" had exited")
	s.ensureSame(s.sequential("early_exit"), then, notSequential)
}

// crashingWorkers runs a job whose workers crash. Each of them is replaced.
func crashingWorkers(s *stage) {
	coordinator, _ := s.start("crash", 0)
	over, cancel := context.WithCancel(s.ctx)
	var workers sync.WaitGroup
	for range 3 {
		workers.Go(func() {
			for over.Err() == nil {
				// With a timescale, a tenth of the pauses is long enough, and there are many.
				_ = s.prepare(s.Worker(s.ctx, "crash"), cmp.Or(s.Timescale/10, 1)).Run()
				time.Sleep(20 * time.Millisecond)
			}
		})
	}
	err := coordinator.wait()
	cancel()
	workers.Wait()
	s.ensureNoError(coordinator.name, err)
	s.ensureSame(s.sequential("nocrash"), s.output(), notSequential)
}
