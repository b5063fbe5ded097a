package mrtest

import (
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"6.824/mr"
	"6.824/mr/mrtest/internal/jobcheck"
)

// phase is a phase of a job, and of the calls that belong to it.
type phase int

const (
	mapping phase = iota
	reducing
)

func (p phase) String() string { return [...]string{"Map", "Reduce"}[p] }

// calls are the calls of Map or Reduce: by file or by key.
type calls struct {
	log      []call
	began    map[string]int
	returned map[string]int
	running  map[int]bool // workers that are in a call
	most     int          // at a time
}

type call struct {
	worker int
	what   string
}

func newCalls() calls {
	return calls{began: map[string]int{}, returned: map[string]int{}, running: map[int]bool{}}
}

// app returns the job's functions for a worker.
func (c *cluster) app(worker int) mr.App {
	if c.own != nil {
		return c.instrumentApp(worker, *c.own)
	}
	return mr.App{
		Lines: c.setup.Poison,
		Map: func(t *mr.Task, file, contents string) {
			defer c.enter(worker, mapping, file)()
			if c.setup.Nonces {
				nonce := fmt.Sprintf("%s@%v", file, c.Now()) // no two calls end at one time
				for k := range nonces {
					t.Emit(fmt.Sprint(noncePrefix, k), nonce)
				}
			}
			for line := range strings.Lines(contents) {
				number, word, _ := strings.Cut(strings.TrimSpace(line), " ")
				if word == poison {
					c.Count(countPoisonedRecords)
					if c.setup.Deadly {
						c.die(worker)
						return
					}
					panic("a bug in the library that parses records")
				}
				t.Emit(word, c.value(file, number))
				t.Count(countWords, 1)
			}
		},
		Reduce: func(_ *mr.Task, key string, values iter.Seq[string]) string {
			defer c.enter(worker, reducing, key)()
			return c.reduce(key, slices.Collect(values))
		},
	}
}

// die ends a worker's process from within. Another one is started.
func (c *cluster) die(worker int) {
	c.restart(c.workers[worker], time.Millisecond)
	time.Sleep(10 * time.Millisecond) // it is dead by then, and what it still does reaches nobody
}

// enter notes that a worker calls a function, and lets the call take its time. leave ends the
// call.
func (c *cluster) enter(worker int, ph phase, what string) (leave func()) {
	p := c.workers[worker].Process()
	c.mu.Lock()
	calls := &c.calls[ph]
	calls.log = append(calls.log, call{worker, what})
	calls.began[what]++
	calls.running[worker] = true
	calls.most = max(calls.most, len(calls.running))
	c.progress = c.Now()
	c.mu.Unlock()
	if f := c.unmapped(); ph == reducing && len(f) > 0 {
		c.FailCheck(jobcheck.ReduceBeginsWhenMapIsDone,
			"%s calls Reduce for the key %q, but Map has not returned for %s",
			p.Name(), what, f[0])
	}
	c.onCall(worker, ph, what)
	d, event := c.mapTime(worker), jobcheck.EventMap
	if ph == reducing {
		d, event = c.reduceTime(worker), jobcheck.EventReduce
	} else if c.setup.Poison {
		d /= 25 // it is called for each line
	}
	if c.Awaits(event) {
		c.Net().At(time.Now().Add(d/2), event+" at "+p.Name(), func() {
			if p.Alive() {
				c.Signal(event, p.Name(), coordinator)
			}
		})
	}
	time.Sleep(d)
	p.GateOf("call")
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(calls.running, worker)
		calls.returned[what]++
		c.progress = c.Now()
	}
}

// repeatedCalls returns how many calls of a phase were for a file or key that has had one before.
func (c *cluster) repeatedCalls(p phase) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.calls[p].log) - len(c.calls[p].began)
}

// unmapped returns the files for which Map has not returned yet.
func (c *cluster) unmapped() (files []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, f := range c.files {
		if c.calls[mapping].returned[f] == 0 {
			files = append(files, f)
		}
	}
	return files
}

// allMapped reports whether Map has returned for each file.
func (c *cluster) allMapped() bool { return len(c.unmapped()) == 0 }

// calledOnce requires that no function was called twice for a file or a key.
func (c *cluster) calledOnce(phases ...phase) {
	for _, p := range phases {
		c.calledAtMost(p, 1)
	}
}

func (c *cluster) calledAtMost(p phase, n int) {
	for _, call := range c.calls[p].log {
		if k := c.calls[p].began[call.what]; k > n {
			c.FailCheck(jobcheck.NoTaskIsRepeatedWithoutNeed,
				"%v was called %d times for %q; %d would do", p, k, call.what, n)
			return
		}
	}
}
