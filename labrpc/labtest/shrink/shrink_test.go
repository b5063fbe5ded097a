package shrink

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/sim"
)

func TestGroupsKeepThreeServersOrGo(t *testing.T) {
	before := strings.Fields("config/0 a/0 a/1 a/2 a/3 b/0 b/1 b/2")
	for n, want := range []bool{true, true, false, false, true, true, false, false, true} {
		require.Equal(t, want, keepsGroups(before, before[:n]), before[:n])
	}
}

// A run that takes longer than what is left of the budget does not begin.
func TestRunsEndWithinTheBudget(t *testing.T) {
	failed := &sim.Outcome{Violation: &sim.Violation{Check: "safety"}}
	s := &shrinker{deadline: time.Now().Add(time.Hour), Failure: &Failure{Outcome: failed,
		Run: func(*Case) *sim.Outcome { return failed }}}
	require.Zero(t, s.first([]*Case{{}}))
	require.Zero(t, s.first([]*Case{{}}))
	s.took = 2 * time.Hour
	require.Equal(t, -2, s.first([]*Case{{}}))
	require.Equal(t, 2, s.runs)
}
