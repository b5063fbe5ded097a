package sim

import (
	"math/rand/v2"
	"runtime"
	"time"

	"6.824/labrpc/labtest/contract"
)

// The race detector reports two accesses only if no synchronization lies between them. But
// synctest.Wait synchronizes the engine with every goroutine before each event, and so do the
// locks of the record and of the network. So an ordinary run shows only races within one step.
//
// A free run has no steps. Time is still virtual, since sleeping orders nothing. But nobody waits
// for the goroutines to come to rest, each message travels by itself, and nothing is recorded.

// DetectsRaces reports whether the run looks for data races, and so has no steps: see [FreeRun].
func (w *World) DetectsRaces() bool { return w.sched.free }

// DetectsRaces is [World.DetectsRaces].
func (p *Process) DetectsRaces() bool { return p.machine.w.sched.free }

// jitter sleeps for a random time in a free run, so that the suite's own locks add no
// happens-before edge that hides a data race.
func (w *World) jitter() {
	if w.sched.free {
		time.Sleep(rand.N(3*time.Millisecond).Truncate(time.Millisecond) + w.toTick(0))
		runtime.Gosched()
	}
}

// toTick lengthens a sleep so that it ends at a whole millisecond, when messages arrive, too.
// Code takes no virtual time, so only goroutines that wake together run side by side.
func (w *World) toTick(d time.Duration) time.Duration {
	return (w.Now() + d + time.Millisecond - 1).Truncate(time.Millisecond) - w.Now()
}

// countsInFreeRun reports whether a failure of the check means anything in a free run. While races
// are sought, only safety and setup checks count. Any other failure makes the run inconclusive.
func countsInFreeRun(check Check) bool {
	return check.Kind == contract.Safety || check.Kind == contract.Setup
}
