package loop

import (
	"runtime"
	"time"
)

// On the real machine, a loop that is under load lets a batch grow before it handles it. A large
// batch saves more time than that costs, above all if it ends with a sync. In a simulation, the
// host's gate waits for all events of an instant instead.

// Weigh says that the current batch counts as n more events, because an event stands for many
// requests. That tells the loop that it is under load. Call it from turn only.
func (l *Loop[E]) Weigh(n int) { l.weight += n }

// WatchArrivals is for a node that gathers requests outside of the mailbox, and posts one event for
// all of them. Under load, the next batch waits while count grows. Call it before [Loop.Run].
func (l *Loop[E]) WatchArrivals(count func() int) { l.arrivals = count }

// gathers reports whether the next batch should wait for more events. Without load, that only wakes
// another processor, so it is tried just now and then. The caller holds l.mu.
func (l *Loop[E]) gathers() bool {
	const loaded, trialPeriod = 3, 256 // events in a batch; batches
	return l.usual >= loaded || l.turns%trialPeriod == trialPeriod-1
}

// yieldToSenders lets other goroutines add to the next batch.
func (l *Loop[E]) yieldToSenders() {
	l.mu.Lock()
	gathers := l.gathers()
	l.mu.Unlock()
	if !gathers {
		return
	}
	runtime.Gosched()
	runtime.Gosched() // for the senders that those have woken

	// With an idle processor, those yields have returned at once. So if requests are arriving, wait
	// until no more come, within limits.
	const enough, patience = 256, 200 * time.Microsecond
	began := time.Now()
	for before := 0; time.Since(began) < patience; yieldBriefly() {
		count := l.arrivals()
		if count <= before || count >= enough {
			return
		}
		before = count
	}
}

// yieldBriefly yields for about as long as a few senders take.
func yieldBriefly() {
	const briefly = 4 * time.Microsecond
	const mostYields = 32 // in a synctest bubble, no time passes meanwhile
	began := time.Now()
	for i := 0; i < mostYields && time.Since(began) < briefly; i++ {
		runtime.Gosched()
	}
}
