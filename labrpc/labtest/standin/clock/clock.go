// Package clock, for adapters, makes up for code taking no virtual time. Correct programs rely on
// a clock that moves while they run, so lab run -code adds calls of this package to its copy.
package clock

import (
	"sync"
	"time"

	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/sim"
)

// Late returns how long a sleep of d takes: a little longer, so that time.Since(before) > d holds
// afterwards, and at least a millisecond, so that polling stays cheap. A sleep of 0 stays one.
// Late does not return in a process that has been stopped after a crash.
func Late(d time.Duration) time.Duration {
	stalls.Proceed()
	if d <= 0 {
		return d
	}
	d = max(d, time.Millisecond)
	return max(d, d+d/1000) // the sum may overflow
}

// latest is the last result of Distinct, and its run.
var latest struct {
	sync.Mutex
	world *sim.World
	time  time.Time
}

// Distinct returns now, or a slightly later time if that is needed to be at least one unit after
// all earlier results in this run. So IDs and seeds that are read from the clock differ.
func Distinct(unit time.Duration, now time.Time) time.Time {
	w := sim.Current()
	if w == nil {
		return now
	}
	latest.Lock()
	defer latest.Unlock()
	if next := latest.time.Add(unit); latest.world == w && now.Before(next) {
		now = next
	}
	latest.world, latest.time = w, now
	return now
}
