//go:build unix

package runner_test

import (
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin/fakebin"
)

func TestAKilledSeedRunsAgainAndCountsOnce(t *testing.T) {
	b := fakebin.Binary(t, fakebin.Plan{Scenarios: both, Fail: map[string][]int64{"TestCalm": {4}},
		Deaths: []fakebin.Death{
			{Seed: 1, Signal: syscall.SIGTERM, Times: 1},
			{Seed: 2, Signal: syscall.SIGKILL, Times: 1},
			{Seed: 4, Signal: syscall.SIGQUIT, Times: 1},
			{Seed: 5, Signal: syscall.SIGKILL, Times: 1},
			{Seed: fakebin.AtExit, Signal: syscall.SIGTERM, Times: 1},
		}})
	var parts []runner.BatchResult
	_, err := runner.Run(t.Context(), jobs(b, 6)[:1], runner.Options{OneProcess: true,
		Record: func(_ int, p runner.BatchResult) error {
			parts = append(parts, p)
			return nil
		}})
	require.NoError(t, err)
	require.Len(t, parts, 1)
	require.Equal(t, 6, parts[0].Done)
	require.Equal(t, int64(6), parts[0].Counters["election"])
	require.Equal(t, 1, parts[0].Failed)
	require.Equal(t, "election safety", parts[0].FirstFailure.Check)
}

func TestASignalHidesNoExitStatus(t *testing.T) {
	b := fakebin.Binary(t, fakebin.Plan{Scenarios: both, ExitStatus: 1,
		Deaths: []fakebin.Death{{Seed: fakebin.AtExit, Signal: syscall.SIGKILL, Times: 1}}})
	tallies, err := runner.Run(t.Context(), jobs(b, 2)[:1], runner.Options{})
	require.NoError(t, err)
	require.Contains(t, tallies[0].FirstFailure.Text, "the test failed (exit status 1)")
}

func TestASeedThatKillsItselfFails(t *testing.T) {
	tier.Long(t, "the pauses between its attempts take four seconds")
	b := fakebin.Binary(t, fakebin.Plan{Scenarios: both,
		Deaths: []fakebin.Death{{Seed: 2, Signal: syscall.SIGKILL, Times: 100}}})
	tallies, err := runner.Run(t.Context(), jobs(b, 3), runner.Options{})
	require.NoError(t, err)
	for _, tally := range tallies {
		require.Equal(t, 3, tally.Done)
		require.Equal(t, 1, tally.Failed)
		require.Equal(t, int64(2), tally.FirstFailure.Seed)
		require.Contains(t, tally.FirstFailure.Text, "(signal: killed), in each of 4 attempts")
	}
}

func TestAKilledListIsMadeAgain(t *testing.T) {
	b := fakebin.Binary(t, fakebin.Plan{Scenarios: both,
		Deaths: []fakebin.Death{{Seed: fakebin.WhileListing, Signal: syscall.SIGTERM, Times: 1}}})
	listed, err := b.List(t.Context(), nil)
	require.NoError(t, err)
	require.Equal(t, both, listed)
}
