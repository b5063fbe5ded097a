package loop

import (
	"runtime"
	"time"
)

// On the real machine, a loop that is under load lets a batch grow before it handles it. A large
// batch saves more time than that costs, above all if it ends with a sync. In a simulation, the
// host's gate waits for all events of an instant instead.

// CountAlso is for a node that gathers requests outside of the mailbox, and posts one event for all
// of them. count returns their number, so that the loop sees its load. Call it before [Loop.Run].
func (l *Loop[E]) CountAlso(count func() int) { l.elsewhere = count }

// gathers reports whether the next batch should wait for more events. Without load, that only wakes
// another processor, so it is tried just now and then. The caller holds l.mu.
func (l *Loop[E]) gathers() bool {
	const loaded, trialPeriod = 4, 64 // events in a batch; batches
	return l.usual >= loaded || l.turns%trialPeriod == trialPeriod-1
}

// yieldToSenders lets other goroutines run as long as the next batch keeps growing, within limits.
func (l *Loop[E]) yieldToSenders() {
	const enough, patience = 256, 200 * time.Microsecond
	size, gathers := l.nextBatch()
	if !gathers {
		return
	}
	for began := time.Now(); size < enough && time.Since(began) < patience; {
		yieldBriefly()
		before := size
		if size, _ = l.nextBatch(); size <= before {
			return
		}
	}
}

// nextBatch returns the size that the next batch has so far, and whether it should wait for more.
func (l *Loop[E]) nextBatch() (size int, gathers bool) {
	size = l.elsewhere()
	l.mu.Lock()
	defer l.mu.Unlock()
	return size + len(l.events), l.gathers()
}

// yieldBriefly lets the goroutines run that are ready, and those that they wake. If a processor is
// idle, a yield returns at once, so it is repeated for about as long as a few senders take.
func yieldBriefly() {
	const briefly = 4 * time.Microsecond
	const mostYields = 32 // in a synctest bubble, no time passes meanwhile
	began := time.Now()
	for i := 0; i < 2 || i < mostYields && time.Since(began) < briefly; i++ {
		runtime.Gosched()
	}
}
