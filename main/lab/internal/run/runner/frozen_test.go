package runner_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin/fakebin"
)

func TestSeedsAfterFreezeGetNewProcess(t *testing.T) {
	starts := filepath.Join(t.TempDir(), "starts")
	b := fakebin.Binary(t, fakebin.Plan{Scenarios: both, StartLog: starts, Class: contract.Freeze,
		Fail: map[string][]int64{"TestCalm": {1}}, SeedDuration: 150 * time.Millisecond})
	tallies, err := runner.Run(t.Context(), jobs(b, 8)[:1], runner.Options{OneProcess: true})
	require.NoError(t, err)
	require.Equal(t, [2]int{8, 1}, [2]int{tallies[0].Done, tallies[0].Failed})
	text, err := os.ReadFile(starts)
	require.NoError(t, err)
	require.Equal(t, 2, strings.Count(string(text), "\n"), "processes")
}

func TestBinaryThatHangsIsGivenUp(t *testing.T) {
	b := fakebin.Binary(t, fakebin.Plan{Scenarios: both, Class: contract.Freeze,
		Fail: map[string][]int64{"TestCalm": {1}}})
	tallies,
		err := runner.Run(t.Context(), jobs(b, 2), runner.Options{HangBudget: time.Nanosecond})
	require.NoError(t, err)
	require.Equal(t, 1, tallies[0].Failed)
	require.True(t, tallies[1].Aborted)
	require.Zero(t, tallies[1].Done)
}

func TestSlowFailureStopsItsScenario(t *testing.T) {
	b := fakebin.Binary(t, fakebin.Plan{Scenarios: both, SeedDuration: time.Millisecond,
		Fail: map[string][]int64{"TestCalm": {1, 2, 3, 4, 5, 6, 7, 8}}})
	for slow, want := range map[time.Duration]int{time.Nanosecond: 1, time.Hour: 8} {
		tallies, err := runner.Run(t.Context(), jobs(b, 8), runner.Options{SlowThreshold: slow})
		require.NoError(t, err)
		require.Equal(t, want, tallies[0].Failed)
		require.True(t, tallies[1].OK())
	}
}

func TestOnlyCodeWithAFailureIsStoppedToSaveTime(t *testing.T) {
	for _, fail := range [][]int64{nil, {1}} {
		b := fakebin.Binary(t, fakebin.Plan{Scenarios: both,
			Fail: map[string][]int64{"TestCalm": fail}})
		tallies, err := runner.Run(t.Context(), jobs(b, 8),
			runner.Options{FailureBudget: time.Nanosecond})
		require.NoError(t, err)
		require.Positive(t, tallies[1].Done, "each scenario gets a seed")
		require.Equal(t, fail == nil, tallies[1].OK())
		require.Equal(t, fail != nil, tallies[1].Aborted && tallies[1].OverBudget)
	}
}
