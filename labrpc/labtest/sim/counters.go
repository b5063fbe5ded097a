package sim

import (
	"iter"
	"maps"

	"6.824/labrpc"
	"6.824/labrpc/labtest/fault"
)

// counters are a run's counters and the conditions on them, guarded by World.mu.
type counters struct {
	values map[string]int64
	// network counts the network's events by kind. They are frequent and rarely read, so they are
	// moved into values only on demand.
	network [labrpc.Failed + 1]int64

	atLeast []Quota          // see [World.AtLeast]
	overall map[string]int64 // see [World.AtLeastOverall]

	unnoticed []hit // faults that count as hits only if the code turns out to notice them
}

func newCounters() counters {
	return counters{values: map[string]int64{}, overall: map[string]int64{}}
}

// A Quota is the least value that a counter must reach, or else the run is vacuous: it has not
// tested what it claims to.
type Quota struct {
	Counter string
	N       int64
}

// Count adds one to a counter. The kit counts network events by their kind, "start", "crash",
// "restart", "pause", and per kind of fault "fault:KIND" (begun) and "hit:KIND" (messages and
// writes that it really affected). "own:crash" and "own:pause" count [Machine.Crash] and
// [Machine.Pause] of a machine that is up.
func (w *World) Count(name string) { w.Add(name, 1) }

// Add adds n to a counter.
func (w *World) Add(name string, n int64) {
	w.mu.Lock()
	w.counters.values[name] += n
	w.mu.Unlock()
}

// Counter returns the present value of a counter.
func (w *World) Counter(name string) int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.countLateHits()
	return w.counters.all()[name]
}

// all returns the counters, including the latest network events. It is safe to read those, because
// the engine that counts them waits while any other goroutine runs.
func (c *counters) all() map[string]int64 {
	for kind, n := range c.network {
		if n > 0 {
			c.values[labrpc.EventKind(kind).String()] += n
			c.network[kind] = 0
		}
	}
	return c.values
}

// AtLeast states a vacuity condition: a run whose counter ends below n has not tested what it
// claims to, and fails.
func (w *World) AtLeast(counter string, n int64) {
	w.mu.Lock()
	w.counters.atLeast = append(w.counters.atLeast, Quota{counter, n})
	w.mu.Unlock()
}

// AtLeastOverall is AtLeast for the sum over the scenario's default seeds: for what need not
// happen in each of them.
func (w *World) AtLeastOverall(counter string, n int64) {
	w.mu.Lock()
	w.counters.overall[counter] = max(w.counters.overall[counter], n)
	w.mu.Unlock()
}

// AtLeastInTen is AtLeastOverall for n per ten default seeds, however many there are.
func (w *World) AtLeastInTen(counter string, n int) {
	w.AtLeastOverall(counter, int64(n*w.config.Seeds/10))
}

// Rounds yields 0 to n-1, and goes on, to at most four times as many, until the run has its share
// of what [World.AtLeastOverall] asks for. A scenario that repeats its steps this way does not
// depend on lucky seeds. The counters must rise during the rounds.
func (w *World) Rounds(n int) iter.Seq[int] {
	return func(yield func(int) bool) {
		for i := 0; i < n || (i < 4*n && w.lacksShare()); i++ {
			if !yield(i) {
				return
			}
		}
	}
}

// lacksShare reports whether a counter is below the average that each seed needs for
// [World.AtLeastOverall].
func (w *World) lacksShare() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	for name, need := range w.counters.overall {
		if w.counters.all()[name]*int64(max(w.config.Seeds, 1)) < need {
			return true
		}
	}
	return false
}

// hits returns per kind of fault how many messages, writes and processes it affected.
func (c *counters) hits() map[string]int64 {
	hits := map[string]int64{}
	for _, kind := range fault.Kinds() {
		if n := c.values[fault.HitCounter(kind)] + c.values[fault.OwnCounter(kind)]; n > 0 {
			hits[kind] = n
		}
	}
	return hits
}

// unmetQuota returns the first quota of a finished run that is not met.
func (c *counters) unmetQuota() (Quota, bool) {
	for _, q := range c.atLeast {
		if c.values[q.Counter] < q.N {
			return q, true
		}
	}
	return Quota{}, false
}

func (c *counters) clone() map[string]int64 { return maps.Clone(c.all()) }
