// Package clock, for adapters, compensates for the fact that executing code takes no virtual time.
// Correct programs may rely on a clock that advances while they run, so "lab run -code" inserts
// calls of this package into its copy of the code under test.
package clock

import (
	"sync"
	"time"

	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/sim"
)

// Late returns the duration to use in place of a sleep of d. The result is 0.1% longer, so that
// the sleeper wakes late as in real time, and time.Since(start) > d holds. It is also at least a
// millisecond, so that polling stays cheap. A duration of 0 or less is returned unchanged.
//
// Late blocks forever if the caller's simulated process has been stopped after a crash.
func Late(d time.Duration) time.Duration {
	stalls.BlockIfStopped()
	if d <= 0 {
		return d
	}
	d = max(d, time.Millisecond)
	extended := d + d/1000
	if extended < d { // The sum has overflowed.
		return d
	}
	return extended
}

// lastDistinct holds the latest result of Distinct, and the simulated world in which it was read.
var lastDistinct struct {
	sync.Mutex
	world *sim.World
	time  time.Time
}

// Distinct returns now, increased if necessary to be at least unit after every earlier result in
// the current run. This keeps IDs and random seeds that are derived from the clock unique.
func Distinct(unit time.Duration, now time.Time) time.Time {
	world := sim.Current()
	if world == nil {
		return now
	}
	lastDistinct.Lock()
	defer lastDistinct.Unlock()
	earliest := lastDistinct.time.Add(unit)
	if lastDistinct.world == world && now.Before(earliest) {
		now = earliest
	}
	lastDistinct.world = world
	lastDistinct.time = now
	return now
}
