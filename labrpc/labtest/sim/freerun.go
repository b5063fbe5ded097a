package sim

import (
	"math/rand/v2"
	"runtime"
	"time"

	"6.824/labrpc/labtest/contract"
)

// The race detector reports two accesses only if neither happens before the other. An ordinary run
// calls synctest.Wait before each event, which synchronizes all goroutines, and the locks of the
// recorder and the network add further happens-before edges. Such a run can therefore reveal only
// races within a single event.
//
// A [FreeRun] avoids this synchronization: it does not wait for goroutines to block, delivers
// messages concurrently, and records no events. Time is still virtual, because sleeping adds no
// happens-before edge.

// DetectsRaces reports whether the run is a [FreeRun], which looks for data races.
func (w *World) DetectsRaces() bool { return w.sched.freeRun }

// DetectsRaces reports whether the process is part of a [FreeRun].
func (p *Process) DetectsRaces() bool { return p.machine.w.sched.freeRun }

// jitter sleeps for a random time in a free run. This varies the order in which goroutines take
// the suite's own locks, whose happens-before edges could otherwise hide a data race.
func (w *World) jitter() {
	if w.sched.freeRun {
		time.Sleep(rand.N(3*time.Millisecond).Truncate(time.Millisecond) + w.alignToMillisecond(0))
		runtime.Gosched()
	}
}

// alignToMillisecond lengthens d so that a sleep starting now ends on a whole millisecond, which
// is also when messages arrive. Executing code takes no virtual time, so goroutines run
// concurrently only if they wake at the same instant.
func (w *World) alignToMillisecond(d time.Duration) time.Duration {
	return (w.Now() + d + time.Millisecond - 1).Truncate(time.Millisecond) - w.Now()
}

// countsInFreeRun reports whether a failure of check is meaningful in a free run. Only safety and
// setup checks are. Any other failure makes the run inconclusive.
func countsInFreeRun(check Check) bool {
	return check.Kind == contract.Safety || check.Kind == contract.Setup
}
