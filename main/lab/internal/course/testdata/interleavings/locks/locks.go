// Package locks stands for a library with locks of its own, such as a deadlock detector.
package locks

import "sync"

// Counting is a mutex that counts how often it was locked.
type Counting struct {
	mu    sync.Mutex
	times int
}

func (c *Counting) Lock() {
	c.mu.Lock()
	c.times++
}

func (c *Counting) Unlock() { c.mu.Unlock() }

type RWMutex = sync.RWMutex
