package main

import (
	"context"
	"regexp"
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

func TestABudgetCutsOnlyCostlyBatches(t *testing.T) {
	for name, c := range map[string]struct {
		budget, build, perSeed time.Duration
		seeds                  int
	}{
		"cheap":           {10 * time.Second, 0, time.Millisecond, 100},
		"costly":          {10 * time.Second, 0, time.Second, 12},
		"over the budget": {10 * time.Second, 0, time.Minute, 4},
		"a slow build":    {10 * time.Second, time.Hour, time.Millisecond, 100},
		"no budget":       {0, 0, time.Minute, 100},
	} {
		t.Run(name, func(t *testing.T) {
			next := int64(7)
			failAll := func(_ context.Context, b batch) (outcome, error) {
				require.Equal(t, next, b.first, "each seed runs once")
				next += int64(b.seeds)
				cpu := c.build + time.Duration(b.seeds)*c.perSeed
				c.build = 0
				return outcome{cpu: cpu, failures: make([]failure, b.seeds)}, nil
			}
			o, err := runWithin(t.Context(), c.budget, batch{first: 7, seeds: 100}, failAll)
			require.NoError(t, err)
			assert.Len(t, o.failures, c.seeds)
			assert.Equal(t, 100-c.seeds, o.notRun)
		})
	}
}

func TestABatchThatWasCutShortIsNamed(t *testing.T) {
	var out strings.Builder
	r := &report{out: &out}
	r.ran(batch{dir: "pow", test: "TestRace", first: 1, seeds: 100}, outcome{notRun: 88})
	require.NoError(t, r.end())
	assert.Contains(t, out.String(), "pow TestRace: seeds 1 to 12 (only 12 of 100)")
	assert.Contains(t, out.String(), "seeds: 12; failures: 0; ranges of seeds cut short: 1,")
}

// soakPlanted soaks a package with planted bugs, and returns the output.
func soakPlanted(t *testing.T, timeLimit time.Duration) (string, error) {
	tier.Long(t, "it builds a test binary")
	var out strings.Builder
	s := &soak{root: "testdata/planted", report: &report{out: &out}, timeLimit: timeLimit,
		budget: time.Hour, fixed: 5, fresh: 4, plain: 3, firstFresh: 1000, jobs: 1,
		scenarios: *regexp.MustCompile("")}
	err := s.run(t.Context(), nil)
	return out.String(), err
}

func TestReportsEachRedSeedWithItsCommand(t *testing.T) {
	out, err := soakPlanted(t, 0)
	require.NoError(t, err)
	assert.Contains(t, out, "ok      . TestSound: seeds 1 to 5 (5)")
	assert.Contains(t, out, "ok      . TestSound with swarm: seeds 1000 to 1003 (4)")
	assert.Contains(t, out, "ok      . TestFrail: seeds 1000 to 1002 (3)")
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
		"-test.run=^TestRare$ -lab.seed=1002",
		"-test.run=^TestExits$ -lab.seed=2",
		"-test.run=^TestExits$ -lab.seed=5",
		"-test.run=^TestNoVerdict$ -lab.seed=1001 -lab.inject=swarm",
		"-test.run=^TestNoVerdict$ -lab.seed=1001",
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
