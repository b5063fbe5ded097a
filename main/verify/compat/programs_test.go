package compat

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// maxSlowdown is how many times as much virtual time as with a release a program may take.
const maxSlowdown = 1.5

// TestPrograms runs the users' programs in the folder programs with the tree under test, and with
// each release since the sixth, whose API they use. What succeeds with a release must succeed with
// the tree, and not much more slowly.
func TestPrograms(t *testing.T) {
	isPlain := func(name string) bool { return !isOverload(name) && !isScaling(name) }
	compareRuns(t, isPlain, func(t *testing.T, _ string, now result, released []result) {
		for i, then := range released {
			if now.breaks(then) {
				t.Errorf("it works less well than with %s", comparedReleases[i])
			}
		}
	})
}

// comparedReleases are those with which the programs compile.
var comparedReleases = releases[slices.Index(releases, sixth):]

// compareRuns makes the selected runs with the tree under test and with the compared releases. It
// calls check for each run in a subtest.
func compareRuns(t *testing.T, selected func(name string) bool,
	check func(t *testing.T, name string, now result, released []result)) {
	tree := buildPrograms(t, treeUnderTest(t))
	var built []programs
	for _, release := range comparedReleases {
		built = append(built, buildPrograms(t, checkout(t, release)))
	}
	names := strings.Fields(tree.output(t))
	names = slices.DeleteFunc(names, func(name string) bool { return !selected(name) })
	require.NotEmpty(t, names)
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			now := tree.run(t, name)
			t.Logf("the tree: %v", now)
			var released []result
			succeeded := false
			for i, release := range built {
				then := release.run(t, name)
				t.Logf("%s: %v", comparedReleases[i], then)
				released = append(released, then)
				succeeded = succeeded || then.Failure == ""
			}
			require.True(t, succeeded, "it fails with every release, so it checks nothing")
			check(t, name, now, released)
		})
	}
}

// A result is what a run of a program prints.
type result struct {
	Took     time.Duration
	Failure  string
	Answered int
}

func (r result) String() string {
	if r.Failure != "" {
		return "fails: " + r.Failure
	}
	if r.Answered > 0 {
		return fmt.Sprintf("answers %d in time, and recovers in %v", r.Answered, r.Took)
	}
	return "takes " + r.Took.String()
}

// breaks reports whether r is worse than a release's result allows.
func (r result) breaks(release result) bool {
	if release.Failure != "" {
		return false
	}
	return r.Failure != "" || r.Took.Seconds() > maxSlowdown*release.Took.Seconds()
}

// programs is the path of the command programs, as built with one version of the library.
type programs string

func buildPrograms(t *testing.T, source string) programs {
	t.Helper()
	module := userModule(t, source)
	require.NoError(t, os.CopyFS(filepath.Join(module, "programs"), os.DirFS("programs")))
	bin := t.TempDir()
	goTool(t, module, "build", "-o", bin, "./programs")
	return programs(filepath.Join(bin, "programs"))
}

func (p programs) run(t *testing.T, name string) (r result) {
	t.Helper()
	require.NoError(t, json.Unmarshal([]byte(p.output(t, name)), &r))
	return r
}

// output runs the command in an empty directory. On one thread, its goroutines take their turns in
// nearly the same order every time.
func (p programs) output(t *testing.T, args ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, string(p), args...)
	cmd.Dir = t.TempDir()
	cmd.Env = append(cmd.Environ(), "GOMAXPROCS=1", "GOMEMLIMIT=3GiB")
	cmd.Stderr = &stderr
	stdout, err := cmd.Output()
	require.NoError(t, err, "%s%s", stdout, &stderr)
	return string(stdout)
}

func TestWorseResultsAreFound(t *testing.T) {
	quick, failed := result{Took: 2 * time.Second}, result{Failure: "refused"}
	assert.False(t, result{Took: 3 * time.Second}.breaks(quick))
	assert.True(t, result{Took: 3*time.Second + 1}.breaks(quick))
	assert.True(t, failed.breaks(quick))
	assert.False(t, quick.breaks(failed))
	assert.False(t, failed.breaks(failed))
}
