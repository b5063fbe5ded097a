// Package tinymr, for study, is MapReduce as a student of the course writes it: one mutex, a
// timeout after which a task is given to another worker, one file per map and reduce task, and a
// rename for every file that others read. This package is not a stable API.
//
// Read coordinator.go first, then worker.go. The steps that comments name are those of the paper's
// §3.1 and Figure 1.
//
// Package mr is the full implementation of the same lab. tinymr shares no code with it, except for
// the course's types and the file store. tinymr also tests the suite: mrtest must accept tinymr,
// and must find each of the bugs in the directory mutants.
package tinymr

import (
	"fmt"
	"sync"
	"time"
)

// AskArgs asks for a task.
type AskArgs struct{}

// AskReply is a task, or says that there is none.
type AskReply struct {
	Kind    string // "map", "reduce", "wait" or "exit"
	N       int    // number of the task
	File    string // input of a map task
	Maps    int    // number of map tasks
	Reduces int    // number of reduce tasks
}

// FinishArgs reports that a task is done.
type FinishArgs struct {
	Kind string
	N    int
}

// FinishReply is the empty reply to [FinishArgs].
type FinishReply struct{}

// Coordinator hands out the tasks of a job. It is the paper's master.
type Coordinator struct {
	timeout time.Duration
	files   []string

	mu      sync.Mutex
	maps    phase
	reduces phase
}

// phase is all map tasks or all reduce tasks.
type phase struct {
	tasks []task
	left  int // number of tasks that are not done
}

// task is the state of a task (§3.2): completed if done is set, in progress if it was given to a
// worker less than the timeout ago, and otherwise idle.
type task struct {
	given time.Time // when the task was last given to a worker; zero if never
	done  bool
}

func newPhase(n int) phase { return phase{make([]task, n), n} }

// NewCoordinator returns the coordinator of a job. A worker that takes longer than timeout for a
// task is presumed dead.
func NewCoordinator(files []string, reduces int, timeout time.Duration) *Coordinator {
	return &Coordinator{timeout: timeout, files: files, maps: newPhase(len(files)),
		reduces: newPhase(reduces)}
}

// Ask is the RPC by which a worker gets a task (step 2). Reduce tasks are handed out only when all
// map tasks are done, because each reduce task reads a file from every map task.
func (c *Coordinator) Ask(_ *AskArgs, reply *AskReply) {
	c.mu.Lock()
	defer c.mu.Unlock()
	reply.Maps, reply.Reduces = len(c.maps.tasks), len(c.reduces.tasks)
	reply.Kind = "wait"
	if c.maps.left > 0 {
		if n, ok := c.maps.next(c.timeout); ok {
			reply.Kind, reply.N, reply.File = "map", n, c.files[n]
		}
	} else if c.reduces.left > 0 {
		if n, ok := c.reduces.next(c.timeout); ok {
			reply.Kind, reply.N = "reduce", n
		}
	} else {
		reply.Kind = "exit"
	}
}

// next finds an idle task and marks it as in progress. A task is idle if no worker has had it, or
// if its worker has not finished within the timeout and is presumed dead (§3.3).
func (p *phase) next(timeout time.Duration) (n int, ok bool) {
	for n := range p.tasks {
		t := &p.tasks[n]
		if t.done || time.Since(t.given) < timeout {
			continue
		}
		t.given = time.Now()
		return n, true
	}
	return 0, false
}

// Finish is the RPC by which a worker reports that a task is done. A second report for the same
// task, from a worker that was only slow or as a duplicated message, is ignored (§3.3).
func (c *Coordinator) Finish(args *FinishArgs, _ *FinishReply) {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := &c.maps
	if args.Kind == "reduce" {
		p = &c.reduces
	}
	if t := &p.tasks[args.N]; !t.done {
		t.done = true
		p.left--
	}
}

// Done reports whether the job is over (step 7).
func (c *Coordinator) Done() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.maps.left == 0 && c.reduces.left == 0
}

// Kill has nothing to do: there are no goroutines.
func (c *Coordinator) Kill() {}

// The names of the file that map task m writes for reduce task r, and of the output of task r.
func intermediate(m, r int) string { return fmt.Sprintf("mr-%d-%d", m, r) }
func output(r int) string          { return fmt.Sprintf("mr-out-%d", r) }
