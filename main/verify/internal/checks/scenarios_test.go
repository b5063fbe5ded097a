package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/kvraft/kvtest"
	"6.824/labrpc/labtest"
	"6.824/mr/mrtest"
	"6.824/pow"
	"6.824/pow/powtest"
	"6.824/raft"
	"6.824/raft/rafttest"
	"6.824/raft/rsm/rsmtest"
	"6.824/shardctrler"
	"6.824/shardctrler/ctrltest"
	"6.824/shardkv/shardtest"
)

// namesIn returns the first group of each match of a pattern in some files below the root.
func namesIn(t *testing.T, glob, pattern string) (names []string) {
	files, err := filepath.Glob(filepath.Join(root, glob))
	require.NoError(t, err)
	for _, file := range files {
		source, err := os.ReadFile(file)
		require.NoError(t, err)
		for _, m := range regexp.MustCompile(pattern).FindAllSubmatch(source, -1) {
			names = append(names, string(m[1]))
		}
	}
	require.NotEmpty(t, names, glob)
	return names
}

// scenarioTest matches a test function that runs the scenario of its name.
const scenarioTest = `func (Test\w+)\(t \*testing\.T\)\s*\{\s*suite\.Test\(`

// references returns the suites of the references, by their folders.
func references() map[string]*labtest.Suite {
	return map[string]*labtest.Suite{
		"raft":        rafttest.Suite(rafttest.Implementation[*raft.Raft]{}),
		"raft/rsm":    rsmtest.Suite(),
		"kvraft":      kvtest.Suite(kvtest.Implementation{}),
		"shardctrler": ctrltest.Suite(ctrltest.Implementation[shardctrler.Config]{}),
		"shardkv":     shardtest.Suite(shardtest.Implementation{}),
		"mr":          mrtest.Suite(mrtest.Implementation{}),
		"pow":         powtest.Suite(powtest.Adapt(pow.Make)),
	}
}

// Students' code runs a whole suite, but a reference runs only the scenarios that it has a test
// function for. Its own TestNoScenarioIsSkipped checks that it lacks no ability.
func TestReferencesRunEveryScenario(t *testing.T) {
	for lab, s := range references() {
		tests := namesIn(t, lab+"/*_test.go", scenarioTest)
		require.NotEmpty(t, s.Scenarios, lab)
		for _, sc := range s.Scenarios {
			assert.True(t, slices.Contains(tests, sc.Name), "%s lacks func %s", lab, sc.Name)
		}
	}
}

// The suite for the course's MapReduce runs only on code that lab has rewritten to use simulated
// system calls. The reference takes its files and its network as arguments instead. These are its
// tests for the scenarios of that suite, unless they have the same name.
var counterparts = map[string]string{
	"TestWc":              "TestWordCount",
	"TestIndexer":         "TestCommands",
	"TestMapParallel":     "TestMapParallelism",
	"TestReduceParallel":  "TestReduceParallelism",
	"TestCrashWorker":     "TestCrash",
	"TestSlowMap":         "TestStraggler", // every scenario checks that no reduce begins early
	"TestKills":           "TestCrashAtEveryStep",
	"TestFreezes":         "TestZombies",
	"TestKillsAndFreezes": "TestSwarm",
}

func TestMapReduceHasATestForEachScenarioOfTheCourse(t *testing.T) {
	tests := namesIn(t, "mr/*_test.go", `func (Test\w+)\(`)
	scenarios := namesIn(t, "mr/mrtest/lab1/*.go", `Name: +"(Test\w+)"`)
	for _, name := range scenarios {
		assert.True(t, slices.Contains(tests, name) || slices.Contains(tests, counterparts[name]),
			"mr has no test for %s", name)
	}
	for name := range counterparts {
		assert.Contains(t, scenarios, name)
	}
}
