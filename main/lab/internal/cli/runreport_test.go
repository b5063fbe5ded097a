package cli

import (
	"flag"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/run/runner"
)

func TestSlowCodeGetsLessEffortUnlessTheUserSetsABudget(t *testing.T) {
	for _, c := range []struct {
		flag           string
		hung, overtime bool
		budget         time.Duration
		jobs           int
	}{
		{"-v", false, false, time.Minute, 4},
		{"-v", true, false, 20 * time.Second, 1},
		{"-v", false, true, 20 * time.Second, 1},
		{"-budget=1m", true, true, time.Minute, 4},
	} {
		r := runCommand{shard: &shard{stoppedByHangs: c.hung},
			tallies: []*runner.Tally{{OverBudget: c.overtime}}}
		f := flag.NewFlagSet("run", flag.ContinueOnError)
		r.define(f)
		require.NoError(t, f.Parse([]string{"-jobs=4", c.flag}))
		require.NoError(t, r.validate(f))
		budget, jobs := r.investigationLimits()
		require.Equal(t, c.budget, budget, c)
		require.Equal(t, c.jobs, jobs, c)
	}
}
