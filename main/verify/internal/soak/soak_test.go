package main

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
)

const root = "../../../.."

func TestFindsTheSolutionsOfAllModules(t *testing.T) {
	all, err := findSolutions(root, nil)
	require.NoError(t, err)
	tests := map[string][]string{}
	for _, s := range all {
		tests[s.dir] = s.tests
	}
	assert.Contains(t, tests["raft"], "TestBackup2B")
	assert.Contains(t, tests["main/agreement/paxos"], "TestDuel")
	assert.Contains(t, tests["main/6.5840/kvraft1/rsm"], "TestSwarm")
	assert.Equal(t, []string{"TestTinyRaft"}, tests["raft/rafttest/tinyraft"])
	assert.NotContains(t, tests, "main/verify/internal/overload", "it is no reference")

	_, err = findSolutions(root, []string{"raft", "rafts"})
	assert.ErrorContains(t, err, "rafts")
}

func TestCostlyScenariosExist(t *testing.T) {
	for dir, shares := range costly {
		found, err := findSolutions(root, []string{dir})
		require.NoError(t, err)
		for test := range shares {
			assert.True(t, test == others || slices.Contains(found[0].tests, test),
				path.Join(dir, test))
		}
	}
}

// soakPlanted soaks a package with planted bugs, and returns the output.
func soakPlanted(t *testing.T, timeLimit time.Duration) (string, error) {
	tier.Long(t, "it builds a test binary")
	var out strings.Builder
	s := &soak{root: "testdata/planted", report: &report{out: &out}, timeLimit: timeLimit,
		fixed: 5, fresh: 4, firstFresh: 1000, jobs: 1, scenarios: *regexp.MustCompile("")}
	err := s.run(t.Context(), nil)
	return out.String(), err
}

func TestReportsEachRedSeedWithItsCommand(t *testing.T) {
	out, err := soakPlanted(t, 0)
	require.NoError(t, err)
	assert.Contains(t, out, "ok      . TestSound: seeds 1 to 5 (5)")
	assert.Contains(t, out, "ok      . TestSound with swarm: seeds 1000 to 1003 (4)")
	assert.Contains(t, out, "skipped . TestFrail with swarm: it takes no added faults: it is frail")
	assert.NotContains(t, out, "ok      . TestFrail with swarm")

	unquoted := strings.NewReplacer("'", "", `"`, "").Replace(out)
	var commands []string
	for line := range strings.SplitSeq(unquoted, "\n") {
		if flags, isCommand := strings.CutPrefix(line, "FAIL go test -C . "); isCommand {
			commands = append(commands, flags)
		}
	}
	assert.Equal(t, []string{
		"-test.run=^TestRare$ -lab.seed=4",
		"-test.run=^TestRare$ -lab.seed=1002 -lab.inject=swarm",
		"-test.run=^TestExits$ -lab.seed=2",
		"-test.run=^TestExits$ -lab.seed=5",
		"-test.run=^TestNoVerdict$ -lab.seed=1001 -lab.inject=swarm",
	}, commands, out)
}

func TestRefusesAScenarioWithoutATest(t *testing.T) {
	t.Setenv("FORGOTTEN_SCENARIO", "TestForgotten")
	_, err := soakPlanted(t, 0)
	assert.ErrorContains(t, err, "lacks func TestForgotten")
}

func TestATimeLimitLeavesRoomForSomeSeeds(t *testing.T) {
	out, err := soakPlanted(t, time.Nanosecond)
	require.NoError(t, err)
	assert.Contains(t, out, ": seeds ")
	assert.Contains(t, out, "left    . Test")
}
