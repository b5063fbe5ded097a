// Package mr is a correct MapReduce in the style of the course of 2022. Each patch in the folder
// mutants adds one of the mistakes that students make.
package mr

import (
	"log"
	"net"
	"net/http"
	"net/rpc"
	"os"
	"sync"
	"time"
)

var timeout = 10 * time.Second

type state int

const (
	idle state = iota
	running
	finished
)

type Coordinator struct {
	files   []string
	reduces int

	mu    sync.Mutex
	phase Phase
	tasks []state // of the phase
	left  int     // how many of them are not finished
}

func MakeCoordinator(files []string, nReduce int) *Coordinator {
	c := &Coordinator{files: files, reduces: nReduce}
	c.begin(Map, len(files))
	c.serve()
	return c
}

func (c *Coordinator) serve() {
	rpc.Register(c)
	rpc.HandleHTTP()
	socket := coordinatorSock()
	os.Remove(socket)
	l, err := net.Listen("unix", socket)
	if err != nil {
		log.Fatal(err)
	}
	go http.Serve(l, nil)
}

func (c *Coordinator) begin(phase Phase, tasks int) {
	c.phase, c.tasks, c.left = phase, make([]state, tasks), tasks
}

// first returns the first task in a state, or -1.
func (c *Coordinator) first(wanted state) int {
	for n, s := range c.tasks {
		if s == wanted {
			return n
		}
	}
	return -1
}

// Ask hands out a task.
func (c *Coordinator) Ask(args *AskArgs, task *Task) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.phase == Exit {
		task.Phase = Exit
		return nil
	}
	n := c.first(idle)
	if n < 0 {
		task.Phase = Wait
		return nil
	}
	*task = Task{Phase: c.phase, Number: n, Maps: len(c.files), Reduces: c.reduces}
	if c.phase == Map {
		task.File = c.files[n]
	}
	c.tasks[n] = running
	go c.watch(c.phase, n)
	return nil
}

// watch takes a task back from a worker that is too slow.
func (c *Coordinator) watch(phase Phase, n int) {
	time.Sleep(timeout)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.phase == phase && c.tasks[n] == running {
		c.tasks[n] = idle
	}
}

// Report takes note of a finished task. Any attempt will do, since all write the same files.
func (c *Coordinator) Report(args *ReportArgs, reply *ReportReply) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if args.Phase != c.phase {
		return nil
	}
	if c.tasks[args.Number] == finished {
		return nil
	}
	c.tasks[args.Number] = finished
	if c.left--; c.left == 0 {
		c.advance()
	}
	return nil
}

func (c *Coordinator) advance() {
	if c.phase == Map {
		c.begin(Reduce, c.reduces)
	} else {
		c.begin(Exit, 0)
	}
}

func (c *Coordinator) Done() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.phase == Exit
}
