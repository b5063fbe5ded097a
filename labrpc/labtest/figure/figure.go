// Package figure measures the performance of an implementation in a simulation. Samples are added
// to the counters of the run, from which "lab run -compare" computes their means. This package is
// not a stable API.
package figure

import (
	"sync/atomic"
	"time"

	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// A Figure names a performance metric. Lower values are better.
type Figure string

// The figures that are durations, in nanoseconds of virtual time.
const (
	Elect   Figure = "elect"   // time from the start until a leader is elected
	Commit  Figure = "commit"  // time from the submission of a command until it completes
	Recover Figure = "recover" // time from the leader's crash until the next command completes
	Repair  Figure = "repair"  // time a leader takes to replace a follower's conflicting entries
	Move    Figure = "move"    // time to read all shards after a replica group joins
)

// The figures that are amounts per command, summed over all machines.
const (
	Messages Figure = "messages" // number of requests and replies
	Sent     Figure = "sent"     // bytes in requests and replies
	Written  Figure = "written"  // bytes written to disks
)

// sumCounter returns the name of the counter that holds the sum of f's samples.
func (f Figure) sumCounter() string { return "sum: " + string(f) }

// samplesCounter returns the name of the counter that holds the number of f's samples.
func (f Figure) samplesCounter() string { return "samples: " + string(f) }

// Mean returns the mean of f's samples, given the counters of one or more runs. ok is false if
// there are no samples.
func (f Figure) Mean(counters map[string]int64) (mean float64, ok bool) {
	if counters[f.samplesCounter()] == 0 {
		return 0, false
	}
	return float64(counters[f.sumCounter()]) / float64(counters[f.samplesCounter()]), true
}

// Time calls action and records its virtual duration as a sample of f.
func (f Figure) Time(w *sim.World, action func()) {
	start := w.Now()
	action()
	w.Add(f.sumCounter(), int64(w.Now()-start))
	w.Count(f.samplesCounter())
}

// Commands measures [Commit], [Messages], [Sent] and [Written] over 50 sequential commands. For
// each command, it calls execute with a random 100-byte value. execute must block until the
// command completes. The counts of messages and bytes include background activity during that
// time, such as heartbeats.
func Commands(w *sim.World, execute func(value string)) {
	const commands, valueSize = 50, 100
	var finished atomic.Bool
	w.OnEvent(func(e sim.Event) {
		if finished.Load() {
			return
		}
		switch e.Kind {
		case trace.KindSent, trace.KindReplied:
			w.Count(Messages.sumCounter())
			w.Add(Sent.sumCounter(), int64(e.Bytes))
		case trace.KindAppend, trace.KindReplace:
			w.Add(Written.sumCounter(), int64(e.Bytes))
		}
	})

	random := w.Rand("values")
	for range commands {
		value := make([]byte, valueSize)
		for i := range value {
			value[i] = byte('a' + random.IntN('z'-'a'+1))
		}
		Commit.Time(w, func() { execute(string(value)) })
	}
	finished.Store(true)

	for _, f := range []Figure{Messages, Sent, Written} {
		w.Add(f.samplesCounter(), commands)
	}
}

// Await waits up to limit for cond to become true, and reports whether it did. Use it instead of
// [sim.World.Eventually] when the wait is being measured: Await overshoots by at most 0.1 ms or
// 2%, whichever is more.
func Await(w *sim.World, limit time.Duration, cond func() bool) bool {
	const minInterval, maxErrorPercent = 100 * time.Microsecond, 2
	start := w.Now()
	for !cond() {
		elapsed := w.Now() - start
		if elapsed >= limit {
			return false
		}
		w.Sleep(max(minInterval, elapsed*maxErrorPercent/100))
	}
	return true
}
