package runner_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin/fakebin"
)

func TestFailFastEndsRunningProcesses(t *testing.T) {
	b := fakebin.Binary(t, fakebin.Plan{Scenarios: both,
		Hang: map[string][]int64{"TestCalm": {1}}, Fail: map[string][]int64{"TestStorm": {1}}})
	began := time.Now()
	tallies, err := runner.Run(t.Context(), jobs(b, 20),
		runner.Options{Workers: 2, FailFast: true})
	require.NoError(t, err)
	require.Less(t, time.Since(began), 50*time.Second, "the seed that hangs has run to its end")
	require.True(t, tallies[0].Aborted)
	require.Zero(t, tallies[0].Failed, "a process that was stopped counts as a failure")
	require.False(t, tallies[1].Aborted)
	require.Equal(t, 1, tallies[1].Done)
}

func TestFailFastStopsAtEarlierFailure(t *testing.T) {
	plan := jobs(fakebin.Binary(t, fakebin.Plan{Scenarios: both}), 20)
	plan[1].PriorResults = []runner.BatchResult{
		{FirstSeed: 1,
			Sums: runner.Sums{Done: 1, Failed: 1, FirstFailure: &runner.Failure{Seed: 1}}}}
	tallies, err := runner.Run(t.Context(), plan, runner.Options{FailFast: true})
	require.NoError(t, err)
	require.Zero(t, tallies[0].Done)
}

// More seeds might have cured a scenario that is vacuous so far.
func TestFailFastLeavesNothingVacuous(t *testing.T) {
	b := fakebin.Binary(t, fakebin.Plan{Scenarios: both,
		Fail:         map[string][]int64{"TestCalm": {21}},
		MinElections: map[string]int64{"TestCalm": 30, "TestStorm": 30}})
	opt := runner.Options{FailFast: true}
	tallies, err := runner.Run(t.Context(), jobs(b, 20), opt)
	require.NoError(t, err)
	require.NoError(t, runner.TopUp(t.Context(), tallies, opt))
	require.Equal(t, [2]int{21, 20}, [2]int{tallies[0].Done, tallies[1].Done})
	require.Empty(t, tallies[1].VacuityText())
	require.False(t, tallies[1].OK())
}
