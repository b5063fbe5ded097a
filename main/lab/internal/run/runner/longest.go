package runner

import (
	"sync"
	"time"
)

// Clock measures how long the seeds that are running have been at it. The zero value is ready for
// use, and nil measures nothing.
type Clock struct {
	mu      sync.Mutex
	running map[*lane]bool
}

// A lane is a process and the seed that it is running.
type lane struct {
	clock *Clock
	job   Job
	seed  int64
	since time.Time
}

func (c *Clock) start(job Job, seed int64) *lane {
	l := &lane{clock: c, job: job, seed: seed, since: time.Now()}
	if c != nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.running == nil {
			c.running = map[*lane]bool{}
		}
		c.running[l] = true
	}
	return l
}

// next notes that the process has begun the next seed.
func (l *lane) next() {
	if l.clock != nil {
		l.clock.mu.Lock()
		defer l.clock.mu.Unlock()
		l.seed++
		l.since = time.Now()
	}
}

func (l *lane) stop() {
	if l.clock != nil {
		l.clock.mu.Lock()
		defer l.clock.mu.Unlock()
		delete(l.clock.running, l)
	}
}

// Longest returns the seed that has been running for the longest time; 0 if none is running.
func (c *Clock) Longest() (job Job, seed int64, took time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for l := range c.running {
		if t := time.Since(l.since); t > took {
			job = l.job
			seed = l.seed
			took = t
		}
	}
	return job, seed, took
}
