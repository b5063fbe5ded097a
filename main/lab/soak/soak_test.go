package main

import (
	"io"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/workspace"
)

func newWorkspace(t *testing.T) *workspace.Workspace {
	ws, err := workspace.InSourceTree(t.Context(), screen.Plain(io.Discard))
	require.NoError(t, err)
	t.Cleanup(ws.Close)
	return ws
}

func TestFindsTheSolutionsOfAllModules(t *testing.T) {
	tier.Long(t, "it lists all packages")
	t.Chdir("../../..")
	ws := newWorkspace(t)
	all, err := findSolutions(t.Context(), ws, nil)
	require.NoError(t, err)
	tests := map[string][]string{}
	for _, s := range all {
		tests[s.Name] = s.tests()
	}
	assert.Contains(t, tests["raft"], "TestBackup2B")
	assert.Contains(t, tests["paxos"], "TestDuel")
	assert.Contains(t, tests["rsm"], "TestSwarm")
	assert.Contains(t, tests["./labrpc/labtest/twophase"], "TestCrashes")
	assert.Equal(t, []string{"TestTinyRaft"}, tests["./raft/rafttest/tinyraft"])
	assert.NotContains(t, tests, "./main/verify/internal/overload", "it is no reference")

	_, err = findSolutions(t.Context(), ws, []string{"raft", "rafts"})
	assert.ErrorContains(t, err, "rafts")
}

// soakPlanted soaks a package with planted bugs, and returns the output.
func soakPlanted(t *testing.T, s *soak) (string, error) {
	tier.Long(t, "it builds a test binary")
	var out strings.Builder
	s.out, s.firstFresh, s.jobs = screen.Plain(&out), 1000, 1
	if s.scenarios.String() == "" {
		s.scenarios = *regexp.MustCompile("")
	}
	err := s.run(t.Context(), []string{"./testdata/planted"})
	return out.String(), err
}

func TestReportsEachRedSeedWithItsCommand(t *testing.T) {
	s := &soak{fixed: 5, fresh: 4, plain: 3}
	out, err := soakPlanted(t, s)
	require.NoError(t, err)
	assert.Regexp(t, `(?s)fixed seeds.*TestSound +ok +5 .*swarm.*TestSound +not tried +4 `+
		`.*it is frail.*fresh seeds.*TestFrail +ok +3 `, out)
	assert.Regexp(t, `TestExits +FAIL +5 +2 `, out)

	assert.Contains(t, out, "check   untried\n  what    nothing happens")

	const run = "lab run ./testdata/planted/"
	assert.ElementsMatch(t, []string{
		run + "TestRare -seed 4",
		run + "TestExits -seed 2",
		run + "TestRare -seed 1002 -inject swarm",
		run + "TestNoVerdict -seed 1001 -inject swarm",
		run + "TestRare -seed 1002",
		run + "TestNoVerdict -seed 1001",
	}, s.failures, out)
}

func TestRefusesAScenarioWithoutATest(t *testing.T) {
	t.Setenv("FORGOTTEN_SCENARIO", "TestForgotten")
	_, err := soakPlanted(t, &soak{fixed: 1})
	assert.ErrorContains(t, err, "lacks func TestForgotten")
}

func TestABudgetCutsAScenarioShortAndSaysSo(t *testing.T) {
	out, err := soakPlanted(t,
		&soak{fixed: 100, budget: time.Microsecond, scenarios: *regexp.MustCompile("Sound")})
	require.NoError(t, err)
	assert.Regexp(t, `TestSound +ok so far +4/100 `, out)
}

func TestATimeLimitLeavesRoomForSomeSeeds(t *testing.T) {
	s := &soak{fixed: 3, timeLimit: time.Nanosecond}
	_, err := soakPlanted(t, s)
	require.NoError(t, err)
	assert.Positive(t, s.seeds)
	assert.LessOrEqual(t, s.seeds, 3)
}
