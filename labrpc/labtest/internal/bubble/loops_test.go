package bubble

import (
	"fmt"
	"io"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// spinner runs a loop beside a goroutine that makes a step every 100 µs, as a busy network would.
type spinner struct {
	over atomic.Bool
}

func (s *spinner) run(t *testing.T, patience time.Duration, turn func(*Bubble)) Outcome {
	b := &Bubble{Label: t.Name(), Patience: patience}
	ended := make(chan bool)
	defer func() { s.over.Store(true); <-ended }()
	return b.Run(t, func() {
		defer close(ended)
		var all sync.WaitGroup
		all.Go(func() { s.loop(b, turn) })
		all.Go(func() {
			for began := time.Now(); !s.over.Load() && time.Since(began) < 20*time.Second; {
				time.Sleep(100 * time.Microsecond)
				b.Step()
			}
			s.over.Store(true)
		})
		all.Wait()
	})
}

//go:noinline
func (s *spinner) loop(b *Bubble, turn func(*Bubble)) {
	for !s.over.Load() {
		turn(b)
	}
}

func TestLoopsAreCutOffAndNamed(t *testing.T) {
	var mu sync.Mutex
	for name, turn := range map[string]func(*Bubble){
		"lock":    func(*Bubble) { mu.Lock(); defer mu.Unlock() },
		"yield":   func(*Bubble) { runtime.Gosched() },
		"print":   func(*Bubble) { fmt.Fprintln(io.Discard, "again") },
		"sleep 0": func(*Bubble) { time.Sleep(0) },
		"1 ns":    func(*Bubble) { time.Sleep(time.Nanosecond) },
		"1 µs":    func(*Bubble) { time.Sleep(time.Microsecond) },
		"go":      func(*Bubble) { go func() {}(); time.Sleep(time.Microsecond) },
		"steps at one instant": func(b *Bubble) {
			reply := make(chan bool)
			go func() { b.Step(); close(reply) }()
			<-reply
		},
	} {
		t.Run(name, func(t *testing.T) {
			out := new(spinner).run(t, 100*time.Millisecond, turn)
			require.Regexp(t, `spins in bubble\.(\(\*spinner\)\.loop|TestLoops\S+) `+
				`\(\S+/loops_test.go:[1-9]\d*\)`, out.Frozen.String())
		})
	}
}

// Each step is slow, as under the race detector, and all are at one instant.
func TestSlowRunIsNotCutOff(t *testing.T) {
	const patience = 100 * time.Millisecond
	b := &Bubble{Label: "slow", Patience: patience}
	require.Zero(t, b.Run(t, func() {
		for range 100 {
			for began := processTime(); processTime()-began < 3*patience/100; {
			}
			runtime.Gosched()
			b.Step()
		}
	}))
}

func TestCreepOnBusyMachineCostsLittlePatience(t *testing.T) {
	defer func() { cpuTime = processTime }()
	cpuTime = func() time.Duration { return processTime() / 50 }
	b := &Bubble{Label: "busy", Patience: 100 * time.Millisecond}
	require.Zero(t, b.Run(t, func() {
		for began := processTime(); processTime()-began < 3*b.Patience; b.Step() {
			time.Sleep(time.Nanosecond)
		}
	}))
}

func TestLoopThatAllocatesIsCutOffEarly(t *testing.T) {
	defer func(real func() usage) { readUsage = real }(readUsage)
	var memory atomic.Int64
	readUsage = func() usage { return usage{memory: memory.Add(maxHangGrowth)} }
	out := new(spinner).run(t, 10*time.Second, func(*Bubble) {})
	require.Contains(t, out.Frozen.String(), "while memory grew by ")
	require.Contains(t, out.Frozen.String(), "spins in bubble.")
}

func TestProfileWithTooFewLooksIsCompleted(t *testing.T) {
	var s spinner
	var p profile
	b := &Bubble{Label: "few looks", Patience: time.Minute}
	var spins atomic.Bool
	go func() {
		for !spins.Load() {
			runtime.Gosched()
		}
		p.ensureEnoughDumps(b)
		s.over.Store(true)
	}()
	require.Zero(t, b.Run(t, func() { s.loop(b, func(*Bubble) { spins.Store(true) }) }))
	require.Contains(t, p.explain().String(), "spins in bubble.")
}

// The figures are those of a sharded store with twelve servers that poll every millisecond.
func TestManyGoroutinesThatPollAreNoLoop(t *testing.T) {
	const patience = 10 * time.Second
	now := usage{virtualTime: 7 * time.Second, wakeUps: 1_700_000}
	for goroutines, loops := range map[int]bool{20: true, 112: false} {
		h := hang{duration: patience, members: make([]goroutine, goroutines)}
		require.Equal(t, loops, !h.timeoutReason(patience, now).IsZero(),
			"%d goroutines", goroutines)
	}
}
