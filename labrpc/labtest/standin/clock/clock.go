// Package clock compensates for the fact that executing code takes no virtual time. Correct
// programs may rely on a clock that advances while they run, so "lab run -code" inserts calls of
// this package into its copy of the code under test. This package is not a stable API.
package clock

import (
	"sync"
	"time"

	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/sim"
)

// Late returns the duration to use in place of a sleep of d. A real sleep always lasts slightly
// longer than requested, and code may rely on time.Since(start) > d afterwards. Late therefore
// adds 0.1%. It also lengthens very short sleeps to a millisecond, so that polling loops are cheap
// to simulate. A duration of 0 or less is returned unchanged.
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

// lastDistinct holds the latest result of Distinct, and the simulated world in which that call was
// made.
var lastDistinct struct {
	sync.Mutex
	world *sim.World
	time  time.Time
}

// Distinct makes the clock reading now unique within the current run. If now is less than unit
// after the previous result, Distinct returns the previous result plus unit. Otherwise it returns
// now. Without this, IDs and random seeds derived from the clock would collide.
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
