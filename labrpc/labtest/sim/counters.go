package sim

import (
	"iter"
	"maps"

	"6.824/labrpc"
	"6.824/labrpc/labtest/fault"
)

// counters holds a run's named counters and their required minimums. World.mu guards it.
type counters struct {
	values map[string]int64
	// network counts the network's events by kind. These counts change often and are rarely read,
	// so they are moved into values only on demand.
	network [labrpc.Failed + 1]int64

	quotas        []Quota          // minimums for this run
	overallQuotas map[string]int64 // minimums for the totals over all runs of the scenario

	// pendingHits lists faults that have had no effect so far, such as the skew of a clock that
	// was never read. Such a fault is counted later if it comes to affect the code.
	pendingHits []hit
}

func newCounters() counters {
	return counters{values: map[string]int64{}, overallQuotas: map[string]int64{}}
}

// A Quota is the minimum that a counter must reach. A run that misses it is vacuous: it has not
// exercised what its scenario is meant to test.
type Quota struct {
	Counter string // the name of the counter
	N       int64  // the minimum value
}

// Count adds one to the named counter. The simulator maintains these counters itself:
//
//   - one for each kind of network event, such as "sent";
//   - "start", "crash", "restart" and "pause", for the machines;
//   - "fault:KIND", the number of faults of that kind that began;
//   - "hit:KIND", the number of messages and writes that those faults affected;
//   - "own:crash" and "own:pause", the calls of [Machine.Crash] and [Machine.Pause] on a
//     running machine.
func (w *World) Count(name string) { w.Add(name, 1) }

// Add adds n to a counter.
func (w *World) Add(name string, n int64) {
	w.mu.Lock()
	w.counters.values[name] += n
	w.mu.Unlock()
}

// Counter returns the current value of the named counter.
func (w *World) Counter(name string) int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.countPendingHits()
	return w.counters.all()[name]
}

// all moves c.network into c.values, and returns c.values. The network updates c.network without a
// lock, but only while all other goroutines are blocked.
func (c *counters) all() map[string]int64 {
	for kind, n := range c.network {
		if n > 0 {
			c.values[labrpc.EventKind(kind).String()] += n
			c.network[kind] = 0
		}
	}
	return c.values
}

// AtLeast sets a [Quota]: the run fails as vacuous if the counter is below n at its end.
func (w *World) AtLeast(counter string, n int64) {
	w.mu.Lock()
	w.counters.quotas = append(w.counters.quotas, Quota{Counter: counter, N: n})
	w.mu.Unlock()
}

// AtLeastOverall is like [World.AtLeast], but applies to the counter's total over the default
// seeds, which are the seeds that the scenario runs unless the user chooses others. Use it for
// events that need not happen in every run.
func (w *World) AtLeastOverall(counter string, n int64) {
	w.mu.Lock()
	w.counters.overallQuotas[counter] = max(w.counters.overallQuotas[counter], n)
	w.mu.Unlock()
}

// AtLeastInTen is like [World.AtLeastOverall], but scales the minimum to n for every ten default
// seeds.
func (w *World) AtLeastInTen(counter string, n int) {
	w.AtLeastOverall(counter, int64(n*w.config.Seeds/10))
}

// Rounds yields the round numbers 0 to n-1. It then yields further rounds, up to 4*n in all, while
// any counter is below the per-seed average that [World.AtLeastOverall] requires. A scenario that
// loops this way does not depend on lucky seeds to meet its quotas. The loop's body must increase
// those counters.
func (w *World) Rounds(n int) iter.Seq[int] {
	return func(yield func(int) bool) {
		maxRounds := 4 * n
		for i := 0; i < n || (i < maxRounds && w.isBelowOverallQuota()); i++ {
			if !yield(i) {
				return
			}
		}
	}
}

// isBelowOverallQuota reports whether a counter is below the average that each seed needs for
// [World.AtLeastOverall].
func (w *World) isBelowOverallQuota() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	for name, need := range w.counters.overallQuotas {
		if w.counters.all()[name]*int64(max(w.config.Seeds, 1)) < need {
			return true
		}
	}
	return false
}

// hits returns the number of affected messages, writes and processes for each kind of fault.
func (c *counters) hits() map[string]int64 {
	hits := map[string]int64{}
	for _, kind := range fault.Kinds() {
		if n := c.values[fault.HitCounter(kind)] + c.values[fault.OwnCounter(kind)]; n > 0 {
			hits[kind] = n
		}
	}
	return hits
}

// countStruck counts the faults of a finished run by kind, as a person would: a crash or a pause
// once for each machine that it has stopped, and any other fault once, however many messages or
// writes it has affected. It leaves out the injected faults of a kind that has had no effect.
func (w *World) countStruck() map[string]int64 {
	struck := w.counters.hits()
	for kind := range struck {
		isCountedByHits := isCrashOrPause(kind) || kind == fault.KindCrashAtWrite
		if !isCountedByHits {
			struck[kind] = w.counters.values[fault.BegunCounter(kind)]
		}
	}
	struck[fault.KindCrash] -= w.counters.values[countReboots]
	if struck[fault.KindCrash] == 0 {
		delete(struck, fault.KindCrash)
	}
	for _, f := range w.replay.ownFaults(nil) {
		if !isCrashOrPause(f.Kind) { // The hits include the scenario's own crashes and pauses.
			struck[f.Kind]++
		}
	}
	return struck
}

// isCrashOrPause reports whether a kind of fault crashes or pauses its machines at once.
func isCrashOrPause(kind string) bool {
	return kind == fault.KindCrash || kind == fault.KindRestart || kind == fault.KindPause
}

// unmetQuota returns the first quota that a finished run missed, and whether there is one.
func (c *counters) unmetQuota() (Quota, bool) {
	for _, q := range c.quotas {
		if c.values[q.Counter] < q.N {
			return q, true
		}
	}
	return Quota{}, false
}

// clone returns a copy of the current values of all counters.
func (c *counters) clone() map[string]int64 { return maps.Clone(c.all()) }
