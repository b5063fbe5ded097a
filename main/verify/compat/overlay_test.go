package compat

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// releasedTests builds and runs a release's tests of one package with the code of another tree.
type releasedTests struct {
	release, tree string // the two roots, as absolute paths
	dir           string // the package's folder in both
}

// build compiles the tree's package with some test files of the release in place of its own, and
// returns the path of the binary. An overlay leaves the tree untouched. It also keeps the tests'
// import path, which is part of the names of the types that they encode.
func (r releasedTests) build(t *testing.T, files []string) (binary string, err error) {
	t.Helper()
	own, err := filepath.Glob(filepath.Join(r.tree, r.dir, "*_test.go"))
	require.NoError(t, err)
	replace := map[string]string{}
	for _, file := range own {
		replace[file] = ""
	}
	for _, file := range files {
		replace[filepath.Join(r.tree, file)] = filepath.Join(r.release, file)
	}
	content, err := json.Marshal(map[string]any{"Replace": replace})
	require.NoError(t, err)
	overlay := filepath.Join(t.TempDir(), "overlay.json")
	require.NoError(t, os.WriteFile(overlay, content, 0o666))

	binary = filepath.Join(t.TempDir(), path.Base(r.dir)+".test")
	cmd := exec.Command("go", "test", "-vet=off", "-ldflags=-s", "-overlay", overlay, "-c",
		"-o", binary)
	cmd.Dir = filepath.Join(r.tree, r.dir)
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("%w: %s", err, out)
	}
	return binary, nil
}

// run runs the quick tier of a test binary, and returns the output of each top-level test that
// fails, by FOLDER/NAME.
func (r releasedTests) run(t *testing.T, binary string, flags ...string) map[string]string {
	t.Helper()
	args := []string{"tool", "test2json", binary, "-test.v=test2json", "-test.timeout=10m"}
	cmd := exec.Command("go", append(args, flags...)...)
	cmd.Dir = r.workDir(t)
	cmd.Env = append(cmd.Environ(), "LAB_TIER=quick")
	cmd.Stderr = os.Stderr
	events, err := cmd.Output()

	var all strings.Builder
	outputs, failed := map[string]string{}, map[string]string{}
	finished := false
	for line := range bytes.Lines(events) {
		var event struct{ Action, Test, Output string }
		require.NoError(t, json.Unmarshal(line, &event))
		name, subtest, _ := strings.Cut(event.Test, "/")
		all.WriteString(event.Output)
		outputs[name] += event.Output
		finished = finished || (name == "" && event.Output == "FAIL\n")
		if event.Action == "fail" && name != "" && subtest == "" {
			failed[path.Join(r.dir, name)] = outputs[name]
		}
	}
	// No exception covers a failure outside of the tests, or a crash, which ends the others too.
	if len(failed) == 0 || !finished {
		require.NoError(t, err, all.String())
	}
	return failed
}

// workDir returns a copy of the package's folder in the release, for the files that tests read. It
// lies in a module that depends on the tree, so a test that builds a command builds the tree's.
func (r releasedTests) workDir(t *testing.T) string {
	t.Helper()
	dir := filepath.Join(userModule(t, r.tree), r.dir)
	require.NoError(t, os.CopyFS(dir, os.DirFS(filepath.Join(r.release, r.dir))))
	return dir
}
