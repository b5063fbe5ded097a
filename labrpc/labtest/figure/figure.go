// Package figure, for suites, measures what an implementation costs in a simulated world. A run
// adds its samples to its counters, so they reach lab run -compare with its result.
package figure

import (
	"sync/atomic"
	"time"

	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// A Figure is something that is measured. Less is better.
type Figure string

// The figures that are virtual times, in nanoseconds.
const (
	Elect   Figure = "elect"   // from the start until a server leads
	Commit  Figure = "commit"  // from a command's submission until it is done
	Recover Figure = "recover" // from the leader's crash until the next command is done
	Repair  Figure = "repair"  // for a leader to replace the conflicting entries of a follower
	Move    Figure = "move"    // from a group's joining until all shards have been read
)

// The figures that are amounts per command, over all machines.
const (
	Messages Figure = "messages" // requests and replies
	Sent     Figure = "sent"     // bytes in these
	Written  Figure = "written"  // bytes given to disks
)

func (f Figure) sum() string     { return "sum: " + string(f) }
func (f Figure) samples() string { return "samples: " + string(f) }

// Mean returns the figure from the counters of some runs. ok is false if none has measured it.
func (f Figure) Mean(counters map[string]int64) (mean float64, ok bool) {
	if counters[f.samples()] == 0 {
		return 0, false
	}
	return float64(counters[f.sum()]) / float64(counters[f.samples()]), true
}

// Time adds the virtual time that do takes as a sample.
func (f Figure) Time(w *sim.World, do func()) {
	began := w.Now()
	do()
	w.Add(f.sum(), int64(w.Now()-began))
	w.Count(f.samples())
}

// Commands calls do for 50 commands, one after the other, each with a value of 100 bytes. do
// returns when its command is done. This measures [Commit] and the amounts per command, which
// include whatever else the machines send and write meanwhile, such as heartbeats.
func Commands(w *sim.World, do func(value string)) {
	const commands, size = 50, 100
	var over atomic.Bool
	w.OnEvent(func(e sim.Event) {
		switch {
		case over.Load():
		case e.Kind == trace.KindSent, e.Kind == trace.KindReplied:
			w.Count(Messages.sum())
			w.Add(Sent.sum(), int64(e.Bytes))
		case e.Kind == trace.KindAppend, e.Kind == trace.KindReplace:
			w.Add(Written.sum(), int64(e.Bytes))
		}
	})
	letters := w.Rand("values")
	for range commands {
		value := make([]byte, size)
		for i := range value {
			value[i] = byte('a' + letters.IntN(26))
		}
		Commit.Time(w, func() { do(string(value)) })
	}
	over.Store(true)
	for _, f := range []Figure{Messages, Sent, Written} {
		w.Add(f.samples(), commands)
	}
}

// Await is [sim.World.Eventually] for a wait that is timed. It ends at most 0.1 ms or 2% late.
func Await(w *sim.World, limit time.Duration, cond func() bool) bool {
	for began := w.Now(); !cond(); {
		waited := w.Now() - began
		if waited >= limit {
			return false
		}
		w.Sleep(max(100*time.Microsecond, waited/50))
	}
	return true
}
