package lab1

import (
	"fmt"
	"path"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/mr/mrtest/internal/memfs"
	"6.824/mr/mrtest/internal/system"
)

// setup describes a job.
type setup struct {
	app     app
	workers int
	// replaced says that a worker that ends is replaced a second later, as in the course's test
	// of crashes.
	replaced bool
	// limit is the time after which the course's test ends all processes; 0 if it is long.
	limit time.Duration
	// varied draws the speeds of the disk and of Map and Reduce from the seed.
	varied bool
	late   bool // workers start at any time, not a second after the coordinator
	// ordered says that no worker may exit over a file that another one has yet to make.
	ordered bool
	// foreground says that the course's script waits for the last worker, not the coordinator.
	foreground bool
	// faithful gives the job the proportions of the course's: see confirm.go.
	faithful bool
	// verdict is what the course's test checks in the end; nil for a scenario of ours.
	verdict func(*job)
}

// A job is one run of the coordinator and its workers.
type job struct {
	*sim.Actor
	// These hide the actor's methods: a check must fail through [job.blame], which tells its
	// story.
	Fail, FailBeyond, FailAndExit, Assert struct{}

	setup
	suite    *labtest.Suite
	code     program
	system   *system.System
	dir      *memfs.Node // of the workers
	workDir  string      // its name
	files    []string
	texts    []string       // of the files
	want     []string       // the output, unless it varies
	values   map[string]int // how many values each key has, likewise
	workTime time.Duration  // the longest that Map takes
	// fault is called as a step begins, and may kill or freeze the process. It is nil in a replay.
	fault func(*system.Process, system.Step)

	// overdue reports that the job has run out of time; nil if it has not.
	overdue func()

	coordinator *sim.Machine
	machines    []*sim.Machine // of the workers

	done      chan struct{}          // closed when the coordinator has said so
	result    map[string]*memfs.Node // the files of the output at that time
	doneAt    time.Duration          // that time
	firstExit atomic.Pointer[exit]   // nil until a process has ended by itself
	lastFault atomic.Int64           // its time
	lastWork  atomic.Int64           // when a worker last called Map or Reduce, or used a file
	progress  atomic.Int64           // when Map or Reduce last returned for something new
	asked     atomic.Int64           // when the present call of Done began; -1 without one
	// mainGoroutine is the one that makes the coordinator and calls Done, in a traced run.
	mainGoroutine atomic.Int64
	// rightOnce says that the output was right when the course's test would have read it.
	rightOnce atomic.Bool
	blamed    atomic.Bool // a check has failed

	// mu is never held while time passes, nor for a call of the system.
	mu        sync.Mutex
	processes map[string]*system.Process // the latest of each machine
	busy      map[*system.Process]bool   // see call.inParallel
	finisher  Finisher                   // nil until the coordinator has one
	jobLog
}

// reduces is the number of reduce tasks, as in the course.
const reduces = 10

// newJob sets up the files and the machines where the course's test of the year has them.
func newJob(w *sim.World, s *labtest.Suite, code program, how setup) *job {
	j := &job{Actor: w.Self(), setup: how, suite: s, code: code, system: system.New(w),
		workTime: 300 * time.Millisecond, processes: map[string]*system.Process{},
		busy: map[*system.Process]bool{}, done: make(chan struct{})}
	if r := w.Rand("speeds"); how.varied {
		j.system.DiskTime = []time.Duration{100e3, 2e6, 10e6}[r.IntN(3)]
		j.workTime = []time.Duration{5e6, 300e6, 2e9}[r.IntN(3)]
	}
	const src = system.Home + "/6.5840/src"
	home := src + "/main/mr-tmp"
	work := src + "/main/mr-tmp"
	input := ".."
	if s.Since(2026) {
		home = src + "/mr"
		work = src + "/mr/mr-tmp-job"
		input = "../../main"
	}
	j.dir = j.system.Directory(work)
	j.workDir = work
	main := j.system.Directory(src + "/main")
	j.system.Directory(src + "/mr")
	j.system.Directory(src + "/mrapps")
	j.texts = texts
	if how.faithful {
		j.texts = likeBooks(texts)
	}
	for i, name := range books {
		main.Put(name, 0o644).Data = []byte(j.texts[i])
		j.files = append(j.files, path.Join(input, name))
	}
	if !how.app.varies {
		j.want, j.values = j.sequential()
	}
	j.system.OnStep, j.system.OnChange, j.system.OnExit = j.stepped, j.changed, j.exited
	j.startLog()
	w.Declare(checks.Kinds())
	w.QuoteOnlyWaits()
	j.coordinator = j.add("coordinator", j.system.Directory(home), j.coordinate).Spare()
	for i := range how.workers {
		j.machines = append(j.machines, j.add(fmt.Sprint("worker/", i), j.dir, j.work))
	}
	return j
}

func (j *job) add(name string, dir *memfs.Node, main func(*system.Process)) *sim.Machine {
	return j.system.Add(name, dir, func(p *system.Process) {
		j.mu.Lock()
		j.processes[name] = p
		j.mu.Unlock()
		main(p)
	})
}

// process returns the latest process of a machine, nil if it has had none.
func (j *job) process(name string) *system.Process {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.processes[name]
}

func (j *job) stepped(p *system.Process, step system.Step) {
	if step.Kind == system.Compute || step.Kind == system.Use && p.Name != j.coordinator.Name() {
		j.lastWork.Store(int64(j.Now()))
	}
	if step.Kind != system.Message {
		j.mu.Lock()
		j.working[p.Name] = true
		if p.Name != j.coordinator.Name() {
			j.lastUse = j.Now()
		}
		j.mu.Unlock()
	}
	if j.fault != nil {
		j.fault(p, step)
	}
}

// coordinate is the main function of the course's coordinator.
func (j *job) coordinate(p *system.Process) {
	j.mainGoroutine.Store(int64(j.Goroutine()))
	began := j.Now()
	c := j.code.coordinator(append([]string(nil), j.files...), reduces)
	j.checkPrompt("MakeCoordinator", began)
	j.mu.Lock()
	j.finisher = c
	j.mu.Unlock()
	done := func() bool {
		j.asked.Store(int64(j.Now()))
		defer j.asked.Store(-1)
		defer j.checkPrompt("Done", j.Now())
		return c.Done()
	}
	for !done() {
		p.Sleep(time.Second)
	}
	j.declareDone(contract.Say("says Done"))
	p.Sleep(time.Second)
}

// work is the main function of the course's worker.
func (j *job) work(p *system.Process) {
	c := call{j, p}
	j.code.worker(func(file, contents string) []pair {
		n := j.noteBegun(p, p.Step(system.Compute, "Map", ""), j.inputOf(file, contents), 0)
		p.During() // until the next step
		pairs := j.app.mapf(c, file, contents)
		p.Step(system.Compute, system.MapReturns, "")
		j.noteReturned(n, "")
		return pairs
	}, func(key string, values []string) string {
		n := j.noteBegun(p, p.Step(system.Compute, "Reduce", ""), key, len(values))
		defer p.During()()
		result := j.app.reducef(c, key, values)
		j.noteReturned(n, key+" "+result)
		return result
	})
}

// run runs the job to its end.
func (j *job) run() {
	j.coordinator.Start()
	r := j.Rand("starts")
	for _, m := range j.machines {
		delay := time.Second + time.Duration(r.Int64N(int64(5*time.Millisecond)))
		if j.late {
			delay += time.Duration(r.Int64N(int64(time.Second << r.IntN(6))))
		}
		if j.late && j.Seed()%5 == 0 { // nobody comes early
			delay = 30*time.Second - delay/32
		}
		j.Go("the shell of "+m.Name(), func(a *sim.Actor) { j.supervise(a, m, delay) })
	}
	j.awaitCoordinator()
	if j.ordered {
		j.checkOrder()
	}
	if j.overdue != nil {
		j.overdue()
	}
	j.awaitWorkers(15 * time.Second)
	if j.verdict != nil {
		j.verdict(j)
		j.checkTimes()
	}
}

// supervise starts a worker, and its replacements.
func (j *job) supervise(a *sim.Actor, m *sim.Machine, delay time.Duration) {
	for a.Sleep(delay); j.coordinator.Up(); a.Sleep(time.Second) {
		m.Start()
		<-m.Process().Done()
		if !j.replaced || j.isDone() {
			return
		}
	}
}

const (
	// patience is how long a job may take after its last fault. Until 2025 the course allows a
	// whole job three minutes at most.
	patience = 3 * time.Minute
	// longestLull is how long no worker may work meanwhile: six of the lab's timeouts. Workers
	// that only poll are most of the cost of a job that never ends.
	longestLull = time.Minute
	// goTestLimit is the only limit of the course's tests since 2026, that of go test.
	goTestLimit = 10 * time.Minute
)

// awaitCoordinator waits until the coordinator has ended, or has run out of time.
func (j *job) awaitCoordinator() {
	for j.coordinator.Up() {
		calm := j.Now() - time.Duration(j.lastFault.Load())
		lull := min(calm, j.Now()-time.Duration(j.lastWork.Load()))
		var overdue contract.Message
		switch {
		case j.anyWorker((*sim.Machine).Paused), j.isDone():
		case calm >= patience && j.lastFault.Load() == 0:
			overdue = contract.Say("the job has run for %v", patience)
		case calm >= patience:
			overdue = contract.Say("no worker has been killed or frozen for %v", patience)
		case lull >= longestLull && (j.verdict == nil || j.hasOutput()): // the course would wait
			overdue = contract.Say(
				"for %v no worker has called Map or Reduce, or read or changed "+
					"a file", longestLull)
		}
		if !overdue.IsZero() && j.endless(overdue, calm) {
			return
		}
		j.Sleep(time.Second)
		if j.limit > 0 && j.Now() >= j.limit {
			j.checkLimit()
			j.limit = 0
		}
	}
}

// awaitWorkers gives frozen workers the time to wake up, and all some more time to exit.
func (j *job) awaitWorkers(linger time.Duration) {
	for end := j.Now() + linger; j.Now() < end && j.anyWorker((*sim.Machine).Up); {
		j.Sleep(time.Second)
		if j.anyWorker((*sim.Machine).Paused) {
			end = j.Now() + linger
		}
	}
}

func (j *job) anyWorker(is func(*sim.Machine) bool) bool {
	return slices.ContainsFunc(j.machines, is)
}

// isDone reports whether the coordinator has said that the job is over.
func (j *job) isDone() bool {
	select {
	case <-j.done:
		return true
	default:
		return false
	}
}
