package mrtest

import (
	"fmt"
	"time"

	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// attempts is the scenarios in which several workers work on the same task, because one of them
// seemed to be dead.
func attempts() []scenario {
	return []scenario{
		{
			Name: "TestZombies", Paper: "MapReduce §3.3",
			Doc: "workers pause until somebody else has done their task, and then go on",
			Run: zombies,
		},
		{
			Name: "TestZombieWrites", Paper: "MapReduce §3.3",
			Doc: "a worker pauses before it writes, and writes while others read the files of " +
				"its task",
			Run: zombieWrites,
		},
		{
			Name: "TestRacingAttempts", Paper: "MapReduce §3.3",
			Doc: "two workers write the output of the same task at the same time, and one is " +
				"some file operations ahead",
			Run: racingAttempts,
		},
	}
}

// zombies pauses workers in a call until another worker has made the same call.
func zombies(c *cluster) {
	c.AtLeast(trace.KindPause, 1)
	left, paused := 4, 0
	c.onCall = func(worker int, p phase, what string) {
		if left == 0 || paused == len(c.workers)-1 || c.rand.IntN(4) > 0 {
			return
		}
		left--
		paused++
		m := c.workers[worker]
		late := time.Duration(c.rand.IntN(5000)) * time.Millisecond
		c.Go(fmt.Sprintf("%s for %s", m.Name(), what), func(a *sim.Actor) {
			for start := a.Now(); c.returned(p, what) == 0 && a.Now()-start < stall/2; {
				a.Sleep(200 * time.Millisecond)
			}
			a.Sleep(late)
			m.Resume()
			paused--
		})
		m.Pause()
	}
	c.Start()
	c.AwaitDone()
}

// returned returns how many calls have returned for a file or key.
func (c *cluster) returned(p phase, what string) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.calls[p].returned[what]
}

// zombieWrites pauses the worker that maps the first file before its first file operation. When
// another worker has done its task, and a reduce task opens one of the files of that task, the
// first one goes on, step by step, up to the moment in which it has created that very file and not
// written it yet. If it writes to files of its own, it gets to its end instead.
func zombieWrites(c *cluster) {
	c.AtLeast(trace.KindPause, 1)
	var (
		file   string       // the input of the map task that runs twice
		zombie *sim.Process // nil once the paused worker has finished its task
		next   struct {     // the zombie's next file operation
			operation
			name string
		}
		mapper = map[string]string{} // by worker, the file that it mapped last
		wrote  = map[string]bool{}   // the files that its replacement has given a name
	)
	c.onCall = func(worker int, p phase, what string) {
		if file == "" {
			file, zombie = what, c.workers[worker].Process()
		}
		if p == mapping {
			mapper[c.workers[worker].Name()] = what
		}
	}
	c.share.before = func(p *sim.Process, op operation, name string) {
		if zombie == nil {
			return
		}
		switch {
		case p == zombie:
			next.operation, next.name = op, name
			c.Machine(p.Name()).Pause()
			p.GateOf("disk")
		case op == opCreate || op == opRename:
			wrote[name] = wrote[name] || mapper[p.Name()] == file
		case op == opOpen && wrote[name] && c.allMapped():
			m := c.Machine(zombie.Name())
			for zombie != nil && (next.operation != opWrite || next.name != name) {
				m.Resume()
				time.Sleep(time.Millisecond)
				p.GateOf("disk")
				if !m.Paused() {
					zombie = nil
				}
			}
		}
	}
	c.Start()
	c.AwaitDone()
}

// racingAttempts pauses a worker before it writes what it has mapped, until another worker is
// about to write the same. From then on, both do their file operations in turn, with the first
// worker ahead: by none in the first such task, by one in the next, and so on.
func racingAttempts(c *cluster) {
	c.AtLeast(trace.KindPause, 1)
	const maxHeadStart = 4
	var (
		file          string // the input of the map task that runs twice
		first, second *sim.Process
		headStart     = -1 // how many operations first is ahead of second
		begun         bool // second has written something
	)
	release := func() {
		c.Machine(first.Name()).Resume()
		first = nil
		second = nil
		begun = false
	}
	c.onCall = func(worker int, p phase, what string) {
		process := c.workers[worker].Process()
		if process == first || process == second { // it has another task now
			release()
		}
		if p == reducing {
			return
		}
		switch {
		case first == nil && headStart < maxHeadStart && c.calls[mapping].began[what] == 1:
			file, first = what, process
			headStart++
		case first != nil && what == file:
			second = process
		}
	}
	c.share.before = func(p *sim.Process, _ operation, _ string) {
		switch p {
		case first:
			c.Machine(p.Name()).Pause()
			p.GateOf("disk")
		case second:
			m := c.Machine(first.Name())
			steps := 1
			if !begun {
				begun = true
				steps += headStart
			}
			for range steps {
				m.Resume()
				time.Sleep(time.Millisecond)
				p.GateOf("disk")
			}
		}
	}
	c.Start()
	c.AwaitDone()
}
