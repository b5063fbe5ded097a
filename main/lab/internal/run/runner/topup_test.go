package runner_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin/fakebin"
)

func TestTopUpEndsWhenEnoughHasHappenedOrGivesUp(t *testing.T) {
	b := fakebin.Binary(t, fakebin.Plan{Scenarios: both,
		MinElections: map[string]int64{"TestCalm": 21, "TestStorm": 1000}})
	tallies, err := runner.Run(t.Context(), jobs(b, 20), runner.Options{})
	require.NoError(t, err)
	require.NoError(t, runner.TopUp(t.Context(), tallies, runner.Options{}))
	require.True(t, tallies[0].OK())
	require.Equal(t, 20+tallies[0].Job.Scenario.Seeds, tallies[0].Done)
	require.Contains(t, tallies[1].VacuityText(), "needs at least 1000")
}
