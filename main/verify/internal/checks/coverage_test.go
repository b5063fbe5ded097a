package main

import (
	"flag"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

var measureCoverage = flag.Bool("coverage", false, "measure what the scenarios execute")

// A coverageGoal says how much of a reference its scenarios must execute.
type coverageGoal struct {
	lab      string
	suites   []string // the folders with the scenarios' tests
	packages string   // for -coverpkg
	percent  float64  // of the statements
}

var coverageGoals = []coverageGoal{
	{"raft", []string{"raft"}, "./raft,./raft/consensus/...,./raft/internal/...", 90},
	{"kvraft", []string{"kvraft", "raft/rsm"}, "./kvraft/...,./raft/rsm/...", 89},
	{"shardctrler", []string{"shardctrler"}, "./shardctrler", 90},
	{"shardkv", []string{"shardkv"}, "./shardkv", 90},
	{"mr", []string{"mr"}, "./mr/...", 90},
	{"pow", []string{"pow"}, "./pow/...", 90},
}

// notCounted matches the files that are no part of a reference, or that no simulation can reach.
var notCounted = regexp.MustCompile(strings.Join([]string{
	// The harnesses, and MapReduce's sample applications
	`test/`, `/testdata/`, `/internal/(invariant|limits|operator|property|rules)/`, `^mr/apps/`,
	// Forwarders and old formats
	`/(extra_legacy|extra_old|version1)\.go$`, `^mr/internal/journal/version\.go$`,
	// Real sockets and folders
	`^mr/(course|extra_journalfile|extra_network)\.go$`, `^mr/store/(dir|inputs|lock_|sync)`,
	`^mr/internal/(transport/|memlimit/|journal/fingerprint)`,
}, "|"))

func TestScenariosExecuteTheirReference(t *testing.T) {
	if !*measureCoverage {
		t.Skip("it runs both tiers of each reference with coverage; give -coverage")
	}
	for _, goal := range coverageGoals {
		t.Run(goal.lab, func(t *testing.T) {
			files := goal.measure(t)
			var all, executed int
			for _, file := range slices.Sorted(maps.Keys(files)) {
				inFile, executedInFile := countStatements(files[file])
				if executedInFile < inFile {
					t.Logf("%s: %d of %d", file, executedInFile, inFile)
				}
				all += inFile
				executed += executedInFile
			}
			percent := 100 * float64(executed) / float64(all)
			t.Logf("%s: %.1f %% of %d statements", goal.lab, percent, all)
			assert.GreaterOrEqual(t, percent, goal.percent)
		})
	}
}

// measure runs both tiers of the scenarios, and returns the blocks of the files that count.
func (g coverageGoal) measure(t *testing.T) map[string][]block {
	files := map[string][]block{}
	for _, folder := range g.suites {
		s := buildSuite(t, folder, g.packages)
		profile := filepath.Join(t.TempDir(), "cover")
		s.start(t, "full", s.tests, "-test.coverprofile="+profile)
		for file, blocks := range readProfile(t, profile) {
			for i, earlier := range files[file] {
				blocks[i].executed = blocks[i].executed || earlier.executed
			}
			files[file] = blocks
		}
	}
	maps.DeleteFunc(files, func(file string, _ []block) bool {
		return notCounted.MatchString(file)
	})
	return files
}

func countStatements(blocks []block) (all, executed int) {
	for _, b := range blocks {
		all += b.statements
		if b.executed {
			executed += b.statements
		}
	}
	return all, executed
}
