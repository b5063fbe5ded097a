package bubble

import (
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestBubbleThatEndsWellSaysNothing(t *testing.T) {
	b := &Bubble{Label: "well", Patience: time.Minute}
	out := b.Run(t, func() {
		done := make(chan struct{})
		go func() { time.Sleep(time.Hour); close(done) }()
		<-done
	})
	require.Zero(t, out)
}

func TestLeakIsNamed(t *testing.T) {
	b := &Bubble{Label: "leak", Patience: time.Minute}
	out := b.Run(t, func() { go waitForEver() })
	require.Contains(t, out.Leaked, "waitForEver")
	require.Empty(t, out.Frozen.String())
}

func waitForEver() { <-make(chan int) }

func TestSpinningBubbleIsFrozen(t *testing.T) {
	stop := false
	var mu sync.Mutex
	b := &Bubble{Label: "spin", Patience: 200 * time.Millisecond}
	out := b.Run(t, func() {
		for { // as a student would poll a flag
			mu.Lock()
			if stop {
				mu.Unlock()
				return
			}
			mu.Unlock()
		}
	})
	require.Contains(t, out.Frozen.String(), "TestSpinningBubbleIsFrozen")
	mu.Lock()
	stop = true
	mu.Unlock()
}

// Package testing would note its end in a test that is over, which is a data race.
func TestFrozenBubbleThatThawsDoesNotEnd(t *testing.T) {
	thaw := make(chan bool)
	b := &Bubble{Label: "thaws", Patience: 50 * time.Millisecond}
	require.NotZero(t, b.Run(t, func() { <-thaw }).Frozen)
	close(thaw)
	require.Never(t, func() bool {
		_, runs := runningBubbles.Load(b)
		return !runs
	}, 100*time.Millisecond, time.Millisecond)
}
