package labtest

import (
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/sim"
)

// hurried shortens the real times of a batch, and turns traces off.
func hurried(t *testing.T, afterFailure time.Duration) {
	t.Setenv("LAB_TRACES", os.DevNull)
	firstPrintingTest.Clear()
	usual := timing
	t.Cleanup(func() { timing = usual })
	timing.firstCheckTimeout, timing.reportDelay = time.Millisecond, 0 // a busy machine gets 20 ms
	timing.stopDelay = afterFailure
}

// slowHistory records a history whose check takes longer than a hurried first one.
func slowHistory(w *sim.World, legal bool) {
	sim.NewHistory(w, porcupine.Model{Init: func() any { return 0 },
		Step: func(state, _, _ any) (bool, any) {
			time.Sleep(100 * time.Millisecond)
			return legal, state
		}}).Invoke(0, 1)(nil)
}

// A history that is put off gets the verdict that it would have got at once.
func TestHardHistoryGetsMoreTime(t *testing.T) {
	hurried(t, time.Hour)
	for _, legal := range []bool{true, false} {
		sc := Scenario{Name: t.Name(), Limit: time.Hour,
			Run: func(w *sim.World) { slowHistory(w, legal) }}
		results := (&Suite{Name: "kit"}).runSeeds(t, sc, nil)
		require.Len(t, results, 1)
		require.Equal(t, legal, results[0].OK)
		require.False(t, results[0].isUndecided())
	}
}

func TestAnotherHistoryDoesNotDecideAHardOne(t *testing.T) {
	hurried(t, time.Hour)
	runs := 0
	sc := Scenario{Name: t.Name(), Limit: time.Hour, Run: func(w *sim.World) {
		if runs++; runs == 1 {
			slowHistory(w, false)
		}
	}}
	results := (&Suite{Name: "kit"}).runSeeds(t, sc, nil)
	require.False(t, results[0].OK)
	require.Contains(t, results[0].Failure, "linear.Registers")
}

func TestFailureComesBeforeHardHistories(t *testing.T) {
	hurried(t, time.Hour)
	sc := Scenario{Name: t.Name(), Seeds: 4, Limit: time.Hour, Run: func(w *sim.World) {
		w.Require(w.Seed() < 4, "silence", "", "somebody spoke")
		slowHistory(w, true)
	}}
	results := (&Suite{Name: "kit"}).runSeeds(t, sc, nil)
	require.Len(t, results, 1)
	require.Equal(t, "silence", results[0].Check)
	require.True(t, results[0].printed)
}

func TestFewSeedsStartAfterAFailure(t *testing.T) {
	hurried(t, 0)
	const seeds = 100_000
	var runs atomic.Int32
	sc := Scenario{Name: t.Name(), Seeds: seeds, Limit: time.Hour, Run: func(w *sim.World) {
		runs.Add(1)
		w.Require(w.Seed() > 1, "silence", "", "somebody spoke")
	}}
	results := (&Suite{Name: "kit"}).runSeeds(t, sc, nil)
	require.False(t, results[0].OK)
	require.Less(t, int(runs.Load()), seeds)
}
