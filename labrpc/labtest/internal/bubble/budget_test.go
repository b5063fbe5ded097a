package bubble

import (
	"context"
	"runtime"
	"runtime/pprof"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// overBudget runs a loop in which virtual time moves fast, until the watch stops it.
func overBudget(t *testing.T, budget Budget, turn func()) Outcome {
	b := &Bubble{Label: t.Name(), Patience: time.Second, Budget: budget}
	var over atomic.Bool
	defer over.Store(true)
	return b.Run(t, func() {
		for began := processTime(); !over.Load() && processTime()-began < 10*time.Second; {
			turn()
			b.Step()
			time.Sleep(time.Second)
		}
	})
}

//go:noinline
func compute() {
	for began := processTime(); processTime()-began < time.Millisecond; {
	}
}

func TestCPUIsBoundedWhileTimeMoves(t *testing.T) {
	out := overBudget(t, Budget{CPU: 50 * time.Millisecond}, compute)
	require.True(t, out.OverBudget)
	require.Contains(t, out.Frozen.String(), "more than 50ms of processor time")
	require.Regexp(t, `most often was bubble\.\w+\S* \(\S+/budget_test.go:\d+\)`,
		out.Frozen.String())
}

// lab runs the code under test on one processor, which the watch has to share with it.
func TestLoopWithShortTurnsIsNamedOnOneProcessor(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	defer func() { cpuTime = processTime }()
	cpuTime = func() time.Duration { return processTime() / 4 } // a slow machine gets its looks
	out := overBudget(t, Budget{CPU: 50 * time.Millisecond}, compute)
	// A watch that sleeps between its 200 looks may still get a sample or two, by luck.
	require.Regexp(t, `most often was bubble\..*, in ([5-9]|\d\d+) of`, out.Frozen.String())
}

//go:noinline
func allocate() []byte { return make([]byte, 64<<10) }

func TestMemoryIsBoundedWhileTimeMoves(t *testing.T) {
	var kept [][]byte
	out := overBudget(t, Budget{Memory: 32 << 20}, func() { kept = append(kept, allocate()) })
	require.True(t, out.OverBudget)
	require.Regexp(t,
		`MB were allocated in bubble\.allocate \(\S+/budget_test.go:\d+\),\ncalled by`,
		out.Frozen.String())
}

func TestGarbageIsWithinBudget(t *testing.T) {
	b := &Bubble{Label: t.Name(), Patience: time.Second, Budget: Budget{Memory: 8 << 20}}
	ballast := make([]byte, 64<<20) // so that garbage piles up
	require.Zero(t, b.Run(t, func() {
		for range 5000 {
			allocate()
			time.Sleep(time.Second)
			b.Step()
		}
	}))
	require.NotEmpty(t, ballast)
}

func TestTimeThatMovesWithoutStepsDoesNotStandStill(t *testing.T) {
	b := &Bubble{Label: t.Name(), Patience: 100 * time.Millisecond}
	require.Zero(t, b.Run(t, func() {
		for range 300 {
			compute()
			time.Sleep(time.Millisecond)
			b.NoteTime()
		}
	}))
}

// The runtime takes a goroutine out of its bubble while it collects garbage. Here, one with the
// run's label has never been in the bubble.
func TestLoopIsNamedWhileItIsOutOfItsBubble(t *testing.T) {
	var over atomic.Bool
	defer over.Store(true)
	pprof.Do(t.Context(), pprof.Labels("lab", t.Name()), func(context.Context) {
		go func() {
			for !over.Load() {
			}
		}()
	})
	b := &Bubble{Label: t.Name()}
	require.Contains(t, b.describeHotSpot(dumpsAfterMemoryLimit).String(),
		"most often was bubble."+t.Name())
	require.Zero(t, (&Bubble{Label: "another run"}).describeHotSpot(dumpsAfterMemoryLimit))
	require.Zero(t, (&Bubble{}).describeHotSpot(dumpsAfterMemoryLimit))
}

// processTime is cpuTime before any test has replaced that.
var processTime = cpuTime
