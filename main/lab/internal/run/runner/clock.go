package runner

import (
	"sync"
	"time"
)

// A Clock tracks how long the current seed of each process has been running, so that a progress
// display can point out a slow one. The zero value is ready for use, and the recording methods do
// nothing on a nil Clock.
type Clock struct {
	mu      sync.Mutex
	running map[*batch]runningSeed
}

// A runningSeed is the seed that a batch is currently running.
type runningSeed struct {
	seed  int64
	start time.Time
}

// Longest returns the seed that has been running the longest, or zero values if none is running.
func (c *Clock) Longest() (job Job, seed int64, elapsed time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for b, current := range c.running {
		if age := time.Since(current.start); age > elapsed {
			job = b.job
			seed = current.seed
			elapsed = age
		}
	}
	return job, seed, elapsed
}

// startBatch records that b has begun its first seed.
func (c *Clock) startBatch(b *batch) {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.running == nil {
		c.running = map[*batch]runningSeed{}
	}
	c.running[b] = runningSeed{seed: b.seeds.first, start: time.Now()}
}

// nextSeed records that b has finished a seed and begun the next.
func (c *Clock) nextSeed(b *batch) {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.running[b] = runningSeed{seed: c.running[b].seed + 1, start: time.Now()}
}

// endBatch records that the process of b has ended.
func (c *Clock) endBatch(b *batch) {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.running, b)
}
