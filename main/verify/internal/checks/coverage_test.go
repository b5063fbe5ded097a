package main

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// A coverageGoal says how much of a reference its scenarios must execute.
type coverageGoal struct {
	packages string  // for -coverpkg
	percent  float64 // of the statements
	// otherSuite is a folder with further scenarios' tests, or "".
	otherSuite string
}

var coverageGoals = map[string]coverageGoal{
	"raft":        {"./raft,./raft/consensus/...,./raft/internal/...", 90, ""},
	"kvraft":      {"./kvraft/...,./raft/rsm/...", 89, "raft/rsm"},
	"shardctrler": {"./shardctrler", 90, ""},
	"shardkv":     {"./shardkv", 90, ""},
	"mr":          {"./mr/...", 90, ""},
	"pow":         {"./pow/...", 90, ""},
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

// require requires that the scenarios of both tiers reach the goal. done are the runs so far. More
// seeds can only add to them, so the tests in rest get all of theirs only while something lacks.
func (g coverageGoal) require(t *testing.T, s suite, rest []string, done ...reach) {
	files := map[string][]block{}
	add := func(profile map[string][]block) {
		for file, blocks := range profile {
			for i, earlier := range files[file] {
				blocks[i].executed = blocks[i].executed || earlier.executed
			}
			if g.counts(file) {
				files[file] = blocks
			}
		}
	}
	percent := func() float64 {
		all, executed := countStatements(slices.Concat(slices.Collect(maps.Values(files))...))
		return 100 * float64(executed) / float64(all)
	}
	for _, r := range done {
		add(r.profile)
	}
	if g.otherSuite != "" {
		other := buildSuite(t, g.otherSuite, g.packages)
		add(other.run(t, "full", other.tests).profile)
	}
	for ; len(rest) > 0 && percent() < g.percent; rest = rest[1:] {
		add(s.run(t, "long", rest[:1]).profile)
	}
	t.Logf("the scenarios execute %.1f %% without the long tier of %d", percent(), len(rest))
	if !assert.GreaterOrEqual(t, percent(), g.percent) {
		for _, file := range slices.Sorted(maps.Keys(files)) {
			all, executed := countStatements(files[file])
			t.Logf("%s: %d of %d", file, executed, all)
		}
	}
}

// counts reports whether a file belongs to the goal's reference.
func (g coverageGoal) counts(file string) bool {
	matches := func(pattern string) bool {
		dir, below := strings.CutSuffix(strings.TrimPrefix(pattern, "./"), "/...")
		return path.Dir(file) == dir || below && strings.HasPrefix(file, dir+"/")
	}
	return slices.ContainsFunc(strings.Split(g.packages, ","), matches) &&
		!notCounted.MatchString(file)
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
