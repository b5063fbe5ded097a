package bubble

import (
	"runtime/metrics"
	"sync/atomic"
	"time"
)

// A loop that sleeps for a microsecond lets virtual time creep and steps go on, but its run would
// take hours. Speed does not tell it from code that is just slow, under the race detector say. The
// number of times that goroutines wake up per virtual second does, on any machine.
//
// The runtime counts wake-ups for the whole process, so they are set against the virtual time of
// all its bubbles. Beside healthy bubbles, one that creeps is noticed only when they have ended.

const (
	// creepGap is the mean virtual time between wake-ups below which time creeps.
	creepGap = 5 * time.Microsecond
	// pollGap is the same for each goroutine. The simulator's own wake-ups count, too.
	pollGap = 200 * time.Microsecond
	// slowestWakeUp is the processor time per wake-up above which a bubble is at work rather than
	// in a loop: it needs a wake-up for each of these in its patience to count as creeping.
	slowestWakeUp = 20 * time.Microsecond
	// A bubble that gets nowhere may grow by maxGrowth bytes. Beyond that it gets only a part of
	// its patience, which a machine's memory might not outlast.
	maxGrowth, growthHaste = 1 << 30, 100
)

// endedTime is the virtual time of the bubbles that have ended, in nanoseconds.
var endedTime atomic.Int64

// A reading is how far the whole process has come.
type reading struct {
	virtual time.Duration // of all bubbles, up to their last steps
	wakeUps int64         // an estimate
	memory  int64         // bytes of heap and stacks
	stacks  int64         // bytes of stacks alone
}

// read returns the current reading. It is a variable for a test.
var read = func() (r reading) {
	const sampled = 8 // the runtime measures the latency of every eighth wake-up
	values := []metrics.Sample{{Name: "/sched/latencies:seconds"},
		{Name: "/memory/classes/heap/objects:bytes"}, {Name: "/memory/classes/heap/stacks:bytes"}}
	metrics.Read(values)
	for _, n := range values[0].Value.Float64Histogram().Counts {
		r.wakeUps += sampled * int64(n)
	}
	r.stacks = int64(values[2].Value.Uint64())
	r.memory = int64(values[1].Value.Uint64()) + r.stacks
	r.virtual = time.Duration(endedTime.Load())
	for b := range running.Range {
		r.virtual += time.Duration(b.(*Bubble).virtual.Load())
	}
	return r
}

// since returns the change from an earlier reading.
func (r reading) since(earlier reading) reading {
	return reading{r.virtual - earlier.virtual, r.wakeUps - earlier.wakeUps,
		r.memory - earlier.memory, r.stacks - earlier.stacks}
}

// creeps reports whether virtual time has hardly moved for the wake-ups of a change.
func (r reading) creeps() bool { return r.virtual < time.Duration(r.wakeUps)*creepGap }

// polls reports whether so many goroutines explain the wake-ups of a change, if each of them
// pauses in its loop. Such a run is costly, and ends at its budget, but it is not stuck.
func (r reading) polls(goroutines int) bool {
	return r.virtual*time.Duration(goroutines) >= time.Duration(r.wakeUps)*pollGap
}
