package labtest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/shrink"
	"6.824/labrpc/labtest/sim"
)

func TestPatternOfAPackage(t *testing.T) {
	root := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(root, "go.mod"), []byte("module m\n"), 0o644))
	require.NoError(t, os.MkdirAll(filepath.Join(root, "a", "b"), 0o755))
	require.Equal(t, ".", patternOf(root), "not ./.")
	require.Equal(t, "./a/b", patternOf(filepath.Join(root, "a", "b")))
}

// sometimes is a suite whose runs differ, though their seed is the same: of those that come after
// the first, every third fails.
func sometimes() *Suite {
	runs := 0
	run := func(w *sim.World) {
		addEchoes(w, 1)
		w.Sleep(time.Second)
		if runs++; runs%3 == 1 {
			w.Violate("luck", "", "out of it")
		}
		w.Sleep(time.Second)
	}
	return &Suite{Name: "kit", MayDiffer: true, Scenarios: []Scenario{
		{Name: "TestSometimes", Limit: time.Minute, Run: run},
	}}
}

// When two runs of a seed may differ, the trace and the story are of one that failed.
func TestFailureThatDoesNotAlwaysComeBack(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("LAB_TRACES", dir)
	s := sometimes()
	r := &runner{t: t, suite: s, sc: s.Scenarios[0], seed: 1}
	res := r.run(false)
	require.False(t, res.OK)
	require.NotContains(t, res.Failure, "second run")
	traced, err := os.ReadFile(filepath.Join(dir, "kit-TestSometimes-seed1.jsonl"))
	require.NoError(t, err)
	require.Contains(t, string(traced), "out of it")

	story := r.story(&shrink.Case{Suite: "kit", Scenario: "TestSometimes", Seed: 1, Check: "luck"},
		"")
	require.Contains(t, story[strings.LastIndexByte(story, '\n')+1:], "BROKEN")
	story = r.story(&shrink.Case{Suite: "kit", Scenario: "TestSometimes", Seed: 1,
		Check: "another"}, "")
	require.NotEmpty(t, story)
}

// When the second run of a seed freezes, that is what is said, and not that its digest is empty.
func TestSecondRunThatFreezes(t *testing.T) {
	t.Setenv("LAB_TRACES", t.TempDir())
	for failing, told := range map[bool]string{
		false: "virtual time goes on", true: "virtual time stopped",
	} {
		runs := 0
		sc := Scenario{Name: t.Name(), Limit: time.Hour, Run: func(w *sim.World) {
			if runs++; runs == 2 {
				freeze(w)
			}
			if w.Sleep(time.Second); failing {
				w.Violate("luck", "", "out of it")
			}
		}}
		r := &runner{t: t, suite: &Suite{Name: "kit"}, seed: 1, sc: sc}
		res := r.run(true)
		require.False(t, res.OK)
		require.Contains(t, res.Failure, told)
		require.NotContains(t, res.Failure, "digests")
	}
}

func TestAgainIsOfTheRun(t *testing.T) {
	defer func(before string) { *flags.again = before }(*flags.again)
	*flags.again = "lab run x/{scenario} -seed {seed}"
	r := &runner{t: t, sc: Scenario{Name: "TestSometimes"}, seed: 7}
	require.Equal(t, "lab run x/TestSometimes -seed 7", reproCommand(r))
}
