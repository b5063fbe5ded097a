package compat

import (
	"bytes"
	"context"
	"encoding/json"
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
	tree := buildPrograms(t, treeUnderTest(t))
	compared := releases[slices.Index(releases, sixth):]
	released := map[string]programs{}
	for _, release := range compared {
		released[release] = buildPrograms(t, checkout(t, release))
	}
	for name := range strings.FieldsSeq(tree.output(t)) {
		t.Run(name, func(t *testing.T) {
			now := tree.run(t, name)
			t.Logf("the tree: %v", now)
			succeeded := false
			for _, release := range compared {
				then := released[release].run(t, name)
				t.Logf("%s: %v", release, then)
				if now.breaks(then) {
					t.Errorf("it works less well than with %s", release)
				}
				succeeded = succeeded || then.Failure == ""
			}
			assert.True(t, succeeded, "it fails with every release, so it checks nothing")
		})
	}
}

// A result is what a run of a program prints.
type result struct {
	Took    time.Duration
	Failure string
}

func (r result) String() string {
	if r.Failure != "" {
		return "fails: " + r.Failure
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
