// Package bubble runs a function in a testing/synctest bubble, watched from outside: it notices
// when virtual time has stopped for good and says why, and which goroutines are left at the end.
package bubble

import (
	"context"
	"os"
	"runtime/pprof"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"6.824/labrpc/labtest/contract"
)

// Bubble is a bubble that has not run yet.
type Bubble struct {
	Label    string        // put on all goroutines, so that the traceback of a crash names the run
	Patience time.Duration // without progress before the bubble counts as frozen; see watch
	MayLeak  bool          // don't report goroutines that are left at the end
	Budget   Budget

	id    atomic.Value // the bubble's name in a traceback; none until it runs
	steps atomic.Int64
	held  atomic.Bool // see Hold

	// Unless it is nil, Step waits until this channel is closed. It belongs to no bubble, so
	// virtual time stands still meanwhile.
	pause atomic.Pointer[chan struct{}]

	began   int64        // by the bubble's clock, in nanoseconds
	virtual atomic.Int64 // from then to the last call of NoteTime
}

// Outcome says what was wrong with a bubble. At most one of the texts is set.
type Outcome struct {
	Frozen contract.Message // virtual time stopped for good: the goroutines that stop it
	Leaked string           // the goroutines that were still blocked at the end

	OverBudget bool // the watch has stopped virtual time, and Frozen says why
	Unmodelled bool // Frozen is a limit of virtual time, and no mistake of the code

	Culprits []Culprit // the lines that Frozen blames, if it names any
}

// Step notes progress: what runs in the bubble calls it from time to time. Once the bubble has
// exceeded its budget, Step does not return.
func (b *Bubble) Step() {
	if pause := b.pause.Load(); pause != nil {
		<-*pause
	}
	b.NoteTime()
	b.steps.Add(1)
}

// NoteTime tells the watch the virtual time, which also moves between steps while goroutines
// sleep.
func (b *Bubble) NoteTime() { b.virtual.Store(time.Now().UnixNano() - b.began) }

// Hold calls f, which may wait for something outside of the bubble. That is no freeze.
func (b *Bubble) Hold(f func()) {
	b.held.Store(true)
	defer b.held.Store(false)
	defer b.Step()
	f()
}

// Run executes f in the bubble and waits until all its goroutines have ended or are blocked for
// ever, or virtual time is frozen. A frozen bubble can't be ended: it is left behind.
func (b *Bubble) Run(t *testing.T, f func()) Outcome {
	labelTracebacks()
	// This channel is made at its first use. If that were in the bubble, closing it at the end of
	// the test would be a fatal error.
	if ctx := t.Context(); ctx != nil { // a program may pass a zero T
		ctx.Done()
	}
	ended := make(chan Outcome, 1)
	var over atomic.Bool
	defer over.Store(true)
	never := make(chan struct{})
	running.Store(b, true)
	go func() {
		var out Outcome
		defer func() {
			if p := recover(); p != nil && !b.MayLeak {
				out.Leaked = b.leftBehind()
			}
			endedTime.Add(b.virtual.Load())
			running.Delete(b)
			ended <- out
		}()
		pprof.SetGoroutineLabels(
			pprof.WithLabels(context.Background(), pprof.Labels("lab", b.Label)))
		synctest.Test(t, func(*testing.T) {
			// A frozen bubble may thaw. If it ended then, package testing would write to a test
			// that is over, and the race detector would report that.
			defer func() {
				if over.Load() {
					<-never
				}
			}()
			b.id.Store(currentBubble())
			b.began = time.Now().UnixNano()
			f()
		})
	}()
	return b.watch(ended)
}

// labelTracebacks makes tracebacks show the labels of goroutines: so a panic that ends the process
// tells in which run it happened.
var labelTracebacks = sync.OnceFunc(func() {
	settings := os.Getenv("GODEBUG")
	if settings != "" {
		settings += ","
	}
	os.Setenv("GODEBUG", settings+"tracebacklabels=1")
})

// leftBehind returns the stacks of goroutines that are still blocked after the bubble has ended,
// "" if there are none.
//
// Course clients retry until they succeed. After the run such a client sleeps between two calls
// for ever, since time has ended, too. It and the goroutines that wait for it are not reported.
func (b *Bubble) leftBehind() string {
	all, _ := goroutines()
	left := b.members(all)
	tries := map[string]bool{}
	for _, g := range left {
		tries[g.actor] = tries[g.actor] || (g.actor != "" && g.state == "sleep")
	}
	var text strings.Builder
	for _, g := range left {
		if !tries[g.actor] && g.actor != Initializer {
			text.WriteString("\n\n" + g.text)
		}
	}
	return text.String()
}

// Initializer is the actor that initializes packages. Its goroutines need never end.
const Initializer = "package initialization"

// Actors says where in the code under test each actor is, a line each.
func (b *Bubble) Actors() contract.Message {
	return b.places("\n%s is in %s", func(g goroutine) bool { return g.actor != "" })
}

// Starting is like Actors, for the goroutines within a function that starts processes.
func (b *Bubble) Starting(function string) contract.Message {
	return b.places("\n%s is still starting, in %s",
		func(g goroutine) bool { return strings.Contains(g.stack, function+"(") })
}

func (b *Bubble) places(format string, chosen func(goroutine) bool) contract.Message {
	all, _ := goroutines()
	var lines []contract.Message
	for _, g := range b.members(all) {
		if f, ok := g.caller(); ok && chosen(g) {
			lines = append(lines, contract.Say(format, g.whose(), f.place()))
		}
	}
	order := func(a, b contract.Message) int { return strings.Compare(a.String(), b.String()) }
	slices.SortFunc(lines, order)
	return contract.Join("",
		slices.CompactFunc(lines, func(a, b contract.Message) bool { return order(a, b) == 0 })...)
}

// members returns the goroutines that run in the bubble, without the kit's own.
func (b *Bubble) members(all []goroutine) (ours []goroutine) {
	id, _ := b.id.Load().(string)
	for _, g := range all {
		kit := strings.Contains(g.stack, "internal/synctest.Run(") ||
			strings.Contains(g.stack, "testing/synctest.testingSynctestTest(")
		if g.bubble != "" && g.bubble == id && !kit {
			ours = append(ours, g)
		}
	}
	return ours
}
