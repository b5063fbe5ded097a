package runner_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin/fakebin"
)

func TestOnlyFirstSeedsAndSearchesRunUnderTheDetector(t *testing.T) {
	// Each build fails other seeds, which shows where a seed has run.
	for name, c := range map[string]struct {
		underDetector []int64
		search        bool
		buildErr      error
		failed        int
		command       string
	}{
		"ordinary":         {[]int64{2, 3}, false, nil, 1, "lab run -seed 9"},
		"first seed fails": {[]int64{1, 2}, false, nil, 2, "lab run -seed 1 -race"},
		"search":           {[]int64{2, 3}, true, nil, 2, "lab run -seed 2 -race"},
		"no second build":  {[]int64{2, 3}, false, os.ErrNotExist, 2, "lab run -seed 2 -race"},
	} {
		t.Run(name, func(t *testing.T) {
			failing := func(seeds ...int64) fakebin.Plan {
				return fakebin.Plan{Scenarios: both, Fail: map[string][]int64{"TestCalm": seeds}}
			}
			b := fakebin.Binary(t, failing(c.underDetector...))
			plain := filepath.Join(t.TempDir(), "plain")
			require.NoError(t, fakebin.Link(b, plain, failing(1, 9)))
			b.Race, b.ReproTemplate = true, "lab run -seed {seed} -race"
			b.BuildWithoutRace = func() (string, error) { return plain, c.buildErr }
			all := jobs(b, 30)
			all[0].Scenario.Races = c.search

			tallies, err := runner.Run(t.Context(), all,
				runner.Options{Workers: 4, RaceFirstSeedOnly: true})
			require.NoError(t, err)
			got := tallies[0]
			require.Equal(t, 30, got.Done)
			require.Equal(t, c.failed, got.Failed)
			require.Equal(t, c.command,
				got.Job.Binary.ReproCommand("TestCalm", got.FirstFailure.Seed))
		})
	}
}
