package lastrun

import (
	"context"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/run/testbin/fakebin"
)

func TestMain(m *testing.M) { fakebin.Main(m) }

// twoLabs returns a job whose first seed is not modelled, and a job of another binary that passes.
func twoLabs(t *testing.T) []runner.Job {
	t.Setenv("LAB_CACHE", t.TempDir())
	all := []testbin.Scenario{{Name: "TestA", Test: "TestA"}, {Name: "TestB", Test: "TestB"}}
	a := fakebin.Binary(t,
		fakebin.Plan{Scenarios: all, Unmodelled: map[string][]int64{"TestA": {1}}})
	b := a
	b.Path = filepath.Join(t.TempDir(), "other")
	require.NoError(t, fakebin.Link(a, b.Path, fakebin.Plan{Scenarios: all}))
	return []runner.Job{{Binary: a, Scenario: all[0], FirstSeed: 1, Seeds: 1},
		{Binary: b, Scenario: all[1], FirstSeed: 1, Seeds: 1}}
}

// A search ends with its context, and must still learn that some seeds are no verdict.
func TestEndOfTheTimeDoesNotHideUnmodelledCode(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	_, err := runner.Run(ctx, twoLabs(t), runner.Options{Workers: 1,
		Record: func(int, runner.BatchResult) error { cancel(); return nil }})
	require.Error(t, ctx.Err())
	require.ErrorAs(t, err, new(*runner.UnmodelledError))
}

func TestSearchGoesOnAfterARetryThatIsNotModelled(t *testing.T) {
	plan := twoLabs(t)
	require.NoError(t, saveSeedRecord(plan[0], seedRecord{FailedSeed: 1}))
	search := Search{Duration: time.Hour, Seeds: 2, OnRetry: func(runner.Job) {}}
	tallies, err := search.Run(t.Context(), plan, runner.Options{})
	require.ErrorAs(t, err, new(*runner.UnmodelledError))
	require.Equal(t, []int{0, 2}, []int{tallies[0].Done, tallies[1].Done})
}
