// Package bubble runs a function in a testing/synctest bubble, where time is virtual, under a
// watchdog that runs outside the bubble. The watchdog detects and explains freezes, in which
// virtual time stops permanently, and enforces limits on CPU time and memory. The package also
// reports goroutines that leak from the bubble.
package bubble

import (
	"context"
	"runtime"
	"runtime/pprof"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"6.824/labrpc/labtest/contract"
)

// A Bubble is the configuration and state of one run. Set the exported fields, then call Run once.
type Bubble struct {
	// Label is attached to all goroutines, so that the traceback of a crash identifies the run.
	Label string
	// Patience is the CPU time without progress after which the bubble counts as frozen.
	Patience time.Duration
	// MayLeak disables the report of goroutines that are still blocked at the end.
	MayLeak bool
	// Budget limits the resources of the whole run.
	Budget Budget

	id          atomic.Value // string that names the bubble in tracebacks; unset before Run
	steps       atomic.Int64 // number of calls of Step
	isSuspended atomic.Bool  // whether the watchdog is suspended

	hasUnreadableDumps atomic.Bool // whether the reader has failed to understand a goroutine dump

	// pause lets the watchdog stop the run. If pause is not nil, Step blocks until the channel is
	// closed. The channel is created outside the bubble, so virtual time does not advance during
	// that wait.
	pause atomic.Pointer[chan struct{}]

	start       int64        // virtual time at the start of the run, in Unix nanoseconds
	virtualTime atomic.Int64 // virtual nanoseconds from start to the latest call of NoteTime
}

// Outcome describes what went wrong in a bubble. It is zero if nothing did. At most one of Frozen,
// Leaked and Unchecked is set.
type Outcome struct {
	Frozen contract.Message // explanation of why virtual time stopped permanently
	Leaked string           // stacks of the goroutines that were still blocked at the end

	// Unchecked says why it is unknown whether the goroutines that were still blocked have leaked.
	Unchecked contract.Message

	// These fields classify the freeze.
	OverBudget bool      // the watchdog itself stopped the run, for exceeding its Budget
	Unmodelled bool      // the code may be correct: the kit is unable to run it, or to judge it
	Culprits   []Culprit // the source lines that Frozen blames, if any
}

var (
	// runningBubbles is the set of bubbles in this process that have started and not finished.
	runningBubbles sync.Map // map[*Bubble]bool
	// finishedVirtualTime is the total virtual time of the finished bubbles, in nanoseconds.
	finishedVirtualTime atomic.Int64
)

// Step reports progress to the watchdog. Code in the bubble must call it regularly. Once the
// bubble has exceeded its budget, Step blocks forever.
func (b *Bubble) Step() {
	if pause := b.pause.Load(); pause != nil {
		<-*pause
	}
	b.NoteTime()
	b.steps.Add(1)
}

// NoteTime reports the current virtual time to the watchdog. Use it where time can advance without
// a call of Step, as it does while goroutines sleep.
func (b *Bubble) NoteTime() { b.virtualTime.Store(time.Now().UnixNano() - b.start) }

// Hold suspends the watchdog while it calls f, so that f may wait for something outside the
// bubble.
func (b *Bubble) Hold(f func()) {
	b.isSuspended.Store(true)
	defer b.isSuspended.Store(false)
	defer b.Step()
	f()
}

// Run calls f in the bubble. It returns when all goroutines of the bubble have exited or are
// blocked forever, or when the bubble is frozen. The goroutines of a frozen bubble cannot be
// stopped, so they are abandoned.
func (b *Bubble) Run(t *testing.T, f func()) Outcome {
	labelTracebacks()
	// The context creates its Done channel lazily. Force that now: if the channel were created in
	// the bubble, closing it at the end of the test would be fatal. A zero T has no context.
	if ctx := t.Context(); ctx != nil {
		ctx.Done()
	}

	// An abandoned bubble may become unfrozen later. It must not finish then, because package
	// testing would write to a completed test, which is a data race.
	var isAbandoned atomic.Bool
	defer isAbandoned.Store(true)
	neverClosed := make(chan struct{})
	blockIfAbandoned := func() {
		if isAbandoned.Load() {
			<-neverClosed
		}
	}

	finished := make(chan Outcome, 1)
	runningBubbles.Store(b, true)
	go func() {
		defer func() {
			var outcome Outcome
			if p := recover(); p != nil {
				outcome = b.explainPanic(p)
			}
			finishedVirtualTime.Add(b.virtualTime.Load())
			runningBubbles.Delete(b)
			finished <- outcome
		}()
		pprof.SetGoroutineLabels(
			pprof.WithLabels(context.Background(), pprof.Labels(RunLabel, b.Label)))
		synctest.Test(t, func(*testing.T) {
			defer blockIfAbandoned()
			b.identify()
			b.start = time.Now().UnixNano()
			f()
		})
	}()
	return b.watch(finished)
}

// explainPanic returns the outcome of a run in which synctest.Test has panicked with p. It does so
// if it refuses to start a bubble, and if goroutines remain blocked at the end.
func (b *Bubble) explainPanic(p any) Outcome {
	hasStarted := b.id.Load() != nil
	if !hasStarted {
		return Outcome{Unmodelled: true, Frozen: contract.Say(
			"Nothing was checked, because %s has refused to start the simulation: %v",
			runtime.Version(), p)}
	}
	if b.MayLeak {
		return Outcome{}
	}
	return b.findLeaks()
}
