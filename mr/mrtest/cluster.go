package mrtest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/mr/mrtest/internal/jobcheck"
	"6.824/mr/store"
)

var finishedJobIsQuiet = checks.Add(sim.Check{
	Name: "nothing happens when the job is over",
	Kind: contract.Safety,
})

const coordinator = "mr/coordinator"

// cluster is a coordinator, its workers and their job, in a world of their own.
type cluster struct {
	*sim.World
	*job
	suite   *labtest.Suite // knows the implementation's abilities
	im      Implementation
	setup   setup
	share   *share
	main    *sim.Machine // the coordinator's machine
	workers []*sim.Machine
	rand    *rand.Rand

	// How long a worker takes for a call of Map or Reduce. A scenario may change them before the
	// work begins.
	mapTime, reduceTime func(worker int) time.Duration
	// onCall is called when a worker calls a function, on the worker's goroutine. It may take
	// time.
	onCall func(worker int, p phase, what string)

	jobIsOver func() // see [jobcheck.TimeJob]

	mu       sync.Mutex
	coord    Coordinator          // nil while it is down
	working  map[int]*sim.Process // workers that have not returned
	failed   map[string]bool      // workers of which a call has failed since they were started
	calls    [2]calls             // the calls of Map and Reduce, indexed by phase
	progress time.Duration        // when a call began or ended last
	seen     map[string]string    // the output files' contents when they appeared, without nonces
	over     bool                 // a coordinator has said that the job is over
	final    string               // the output when the job was said to be over
}

func newCluster(w *sim.World, suite *labtest.Suite, im Implementation, s setup) *cluster {
	size := func(name string, n, normal int) int {
		if n == 0 {
			n = normal
		}
		return w.Size(name, n)
	}
	s.Files = size("files", s.Files, 8)
	s.Reduces = size("reduces", s.Reduces, 4)
	s.Workers = size("workers", s.Workers, 3)
	c := withoutMachines(w, suite, im, s, newJob(w.Rand("input"), s))
	c.main = w.AddMachine(coordinator, c.bootCoordinator)
	if s.LocalDisks { // the output is on its disk, which the checks can't read while it is down
		w.SpareFrom(fault.KindCrash, coordinator)
		w.SpareFrom(fault.KindCrashAtWrite, coordinator)
	}
	for i := range s.Workers {
		c.workers = append(c.workers, w.AddMachine(workerName(i),
			func(p *sim.Process) func() { return c.bootWorker(i, p) }))
	}
	jobcheck.AddRoles(w, c.main, c.workers)
	return c
}

func workerName(i int) string { return fmt.Sprintf("mr/worker%d", i) }

// withoutMachines returns a cluster that checks a job, and has no machines yet.
func withoutMachines(w *sim.World, suite *labtest.Suite, im Implementation, s setup,
	j *job) *cluster {
	c := &cluster{
		World: w, suite: suite, im: im, setup: s, job: j,
		share: newShare(w, s.LocalDisks), rand: w.Rand("scenario"),
		working: map[int]*sim.Process{}, failed: map[string]bool{}, seen: map[string]string{},
		calls: [2]calls{newCalls(), newCalls()},
	}
	c.disarm()
	c.jobIsOver = jobcheck.TimeJob(w,
		// With a poisoned record, Map is called for each line, so its calls are not the tasks.
		func() (int, bool) { return c.repeatedCalls(mapping), !s.Poison },
		func() (int, bool) { return c.repeatedCalls(reducing), true })
	w.Redeclare(jobcheck.WorkersStayUntilJobIsOver.AsScripted())
	c.share.changed = c.checkFile
	c.checkReports()
	c.OnEvent(func(e sim.Event) {
		if e.Kind == trace.KindFailed {
			c.mu.Lock()
			c.failed[e.Node] = true
			c.mu.Unlock()
		}
	})
	return c
}

// disarm gives workers and files their ordinary behaviour, without a scenario's traps.
func (c *cluster) disarm() {
	c.mapTime = func(int) time.Duration { return 300 * time.Millisecond }
	c.reduceTime = func(int) time.Duration { return 20 * time.Millisecond }
	c.onCall = func(int, phase, string) {}
	c.share.before, c.share.refuse = nil, nil
}

// Start starts the coordinator and all workers.
func (c *cluster) Start() {
	c.main.Start()
	for _, m := range c.workers {
		m.Start()
	}
}

// coordinatorEnv returns the environment of a coordinator that uses the given files.
func (c *cluster) coordinatorEnv(p *sim.Process, s *share) CoordinatorEnv {
	vol := p.Open()
	return CoordinatorEnv{
		Process: p, Files: c.files, Reduces: c.setup.Reduces, Skip: c.setup.Skip,
		Store: mount{s, p, c.Machine(p.Name()), vol}, Journal: journal{vol},
		Hosts: func(m int) []string { return []string{c.workers[m%len(c.workers)].Name()} },
	}
}

func (c *cluster) bootCoordinator(p *sim.Process) (stop func()) {
	co, err := c.im.Coordinator(c.coordinatorEnv(p, c.share))
	if err != nil {
		c.Logf("the coordinator can't start: %v", err)
		return nil
	}
	p.Serve(co)
	c.mu.Lock()
	if p.Alive() { // otherwise its successor may have started meanwhile
		c.coord = co
	}
	c.mu.Unlock()
	return func() {
		c.mu.Lock()
		if c.coord == co {
			c.coord = nil
		}
		c.mu.Unlock()
		co.Kill()
	}
}

func (c *cluster) bootWorker(i int, p *sim.Process) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	hasResult := false
	env := WorkerEnv{
		Process: p, End: p.Dial(coordinator), App: c.app(i),
		Store: mount{c.share, p, c.workers[i], p.Open()},
		Input: func(name string) (store.Source, error) {
			p.GateOf("disk")
			text, ok := c.texts[name]
			if !ok {
				return nil, notExist(name)
			}
			return source{bytes.NewReader([]byte(text))}, nil
		},
		Done: func(outputs []string, counters map[string]int64) {
			hasResult = true
			c.checkResult(p, outputs, counters)
		},
	}
	c.mu.Lock()
	c.working[i] = p
	delete(c.failed, p.Name())
	c.mu.Unlock()
	go func() {
		defer func() {
			if v := recover(); v != nil && p.Alive() {
				c.FailCheck(sim.CheckNoPanic, "%s panicked: %v\n%s", p.Name(), v, debug.Stack())
			}
		}()
		err := c.im.Worker(ctx, env)
		p.GateOf("end")
		if ctx.Err() == nil {
			c.workerReturned(i, err, hasResult)
		}
	}()
	return cancel
}

// restartAfter is how long it takes until a worker that gave up is started again.
const restartAfter = time.Second

func (c *cluster) workerReturned(i int, err error, hasResult bool) {
	m := c.workers[i]
	c.mu.Lock()
	delete(c.working, i)
	// A free run does not see calls fail.
	failed, over := c.failed[m.Name()] || c.DetectsRaces(), c.over
	c.mu.Unlock()
	// The course suggests that a worker exits when a call fails.
	if err == nil && failed && !hasResult && !over {
		err = errors.New("a call to the coordinator has failed")
	}
	switch {
	case err != nil:
		c.Count(countWorkersThatGaveUp)
		c.Logf("%s gave up: %v", m.Name(), err)
		c.restart(m, restartAfter)
	case !c.difference().IsZero() && !over:
		c.FailCheck(jobcheck.WorkersStayUntilJobIsOver,
			"%s has exited, but the output is incomplete: %v", m.Name(), c.difference())
	case c.suite.Has(Results) && !hasResult:
		c.FailCheck(workersLearnResult.AsScripted(),
			"%s has exited without the job's result", m.Name())
	default:
		c.Count(countWorkersThatLeft)
		c.jobIsOver() // nobody asks the coordinator if added faults have stopped the script
	}
}

// restart restarts a worker after a while, as an operator would, unless the job is over by then.
// The restart is not injected as a fault, because shrinking could remove a fault.
func (c *cluster) restart(m *sim.Machine, after time.Duration) {
	c.Go(fmt.Sprintf("%s after incarnation %d", m.Name(), m.Incarnation()), func(a *sim.Actor) {
		a.Sleep(after)
		c.mu.Lock()
		over := c.over
		c.mu.Unlock()
		if !over {
			m.Reboot()
		}
	})
}

// doneInterval is how often the scenario asks the coordinator whether the job is over.
const doneInterval = 50 * time.Millisecond

// Implementations choose their own timeouts. So a job counts as stuck only when neither Map nor
// Reduce has been called for the duration stall, and as endless only after jobBound.
const (
	stall    = 5 * time.Minute
	jobBound = time.Hour
)

// AwaitDone waits until the job is over. The scenario must have ended every fault that could block
// the job forever.
func (c *cluster) AwaitDone() {
	for start := c.Now(); !c.Done(); c.Sleep(doneInterval) {
		c.mu.Lock()
		idle := c.Now() - max(start, c.progress)
		c.mu.Unlock()
		if idle <= stall && c.Now()-start <= jobBound {
			continue
		}
		state := c.difference()
		if state.IsZero() {
			state = contract.Say("the output is complete")
		}
		c.FailAndExit(jobcheck.JobEnds,
			"Done is still false after %v, %v after the last call of a function; %s",
			(c.Now() - start).Round(time.Second), idle.Round(time.Second), state)
	}
}

// lingerTime is how long the coordinator stays when the job is over. Late messages and workers
// that were presumed dead must not do any harm.
const lingerTime = 30 * time.Second

// finish ends every scenario: the faults end, and so must the job and then the workers.
func (c *cluster) finish() {
	c.Heal()
	for _, m := range append(slices.Clone(c.workers), c.main) {
		m.Disk().CrashAtWrite(0, disk.Keep)
		m.Start()
	}
	c.AwaitDone()
	c.Sleep(lingerTime)
	c.checkOutputUnchanged(finishedJobIsQuiet)
	c.stopCoordinator()
	c.awaitWorkers()
	if !c.setup.LocalDisks {
		c.checkOutputUnchanged(finishedJobIsQuiet)
	}
	c.Add(countMapCalls, int64(len(c.calls[mapping].log)))
	c.AtLeast(countJobsDone, 1)
}

// stopCoordinator stops the coordinator of a finished job, as the course's exits, so that the
// remaining workers give up. If none remains in a run whose added faults have ended with the job,
// it leaves that to the end of the run, so that the trace and its plot end with the work.
func (c *cluster) stopCoordinator() {
	needed := !c.EndOfWork()
	for i := range c.workers {
		needed = needed || c.isWorking(i)
	}
	if !needed {
		return
	}
	if c.main.Up() {
		c.Add(fault.OwnCounter(fault.KindCrash), -1) // the next one is no fault
	}
	c.main.Crash(disk.Keep)
}

// awaitWorkers waits until all workers have returned. Those that were not told to exit can tell
// from the coordinator's silence.
func (c *cluster) awaitWorkers() {
	for i, m := range c.workers {
		for start := c.Now(); c.isWorking(i); c.Sleep(time.Second) {
			if c.Now()-start > stall {
				c.FailAndExit(jobcheck.WorkersExitWhenJobIsOver,
					"%s still runs %v after the coordinator has exited", m.Name(), stall)
			}
		}
	}
}

// isWorking reports whether a worker is up and has not returned.
func (c *cluster) isWorking(i int) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.working[i]
	return p != nil && p.Alive()
}
