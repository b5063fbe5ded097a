package compat

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// run runs a command in dir, requires that it succeeds, and returns its output.
func run(t *testing.T, dir, command string, args ...string) string {
	t.Helper()
	cmd := exec.Command(command, args...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s %v in %s:\n%s", command, args, dir, out)
	return string(out)
}

// useWorkTree makes the module in dir depend on the working tree.
func useWorkTree(t *testing.T, dir string) {
	t.Helper()
	tree, err := filepath.Abs(workTree)
	require.NoError(t, err)
	run(t, dir, "go", "mod", "edit", "-require=6.824@v0.0.0", "-replace=6.824="+tree,
		"-replace=6.5840="+filepath.Join(tree, "main/6.5840"))
	run(t, dir, "go", "list", "-mod=mod", "-deps", "-test", "./...") // adds what the tree requires
}

// copyCode copies the Go files of a folder that are chosen, and edits their text.
func copyCode(t *testing.T, to, from string, chosen func(string) bool, edit func(string) string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(from, "*.go"))
	require.NoError(t, err)
	require.NotEmpty(t, files, from)
	for _, file := range files {
		if chosen(file) {
			write(t, filepath.Join(to, filepath.Base(file)), edit(read(t, file)))
		}
	}
}

func read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	return string(text)
}

func write(t *testing.T, file, text string) {
	t.Helper()
	require.NoError(t, os.MkdirAll(filepath.Dir(file), 0o777))
	require.NoError(t, os.WriteFile(file, []byte(text), 0o666))
}
