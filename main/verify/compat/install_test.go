package compat

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// An installation is the commands of one version, and a user's module to run them in.
type installation struct{ bin, module string }

// install builds the commands in a source tree, and the test binary of a user's suite.
func install(t *testing.T, source string) installation {
	t.Helper()
	in := installation{bin: t.TempDir(), module: userModule(t, source)}
	goTool(t, source, "build", "-o", in.bin, "./main/...")
	if kv := filepath.Join(source, "main/kv"); exists(kv) { // a module of its own
		goTool(t, kv, "build", "-o", in.bin, ".")
	}
	goTool(t, in.module, "test", "-vet=off", "-c", "-o", in.bin, "./suite")
	return in
}

// userModule returns a copy of testdata, as a module that depends on the given source tree.
func userModule(t *testing.T, source string) string {
	t.Helper()
	source, err := filepath.Abs(source)
	require.NoError(t, err)
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS("testdata")))
	for _, name := range []string{"go.mod", "go.sum"} {
		content, err := os.ReadFile(filepath.Join(source, name))
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), content, 0o666))
	}
	goTool(t, dir, "mod", "edit", "-module=user", "-require=6.824@v0.0.0",
		"-replace=6.824="+source)
	return dir
}

func goTool(t *testing.T, dir string, args ...string) {
	t.Helper()
	if args[0] != "mod" { // most of the time goes into linking, which is faster without symbols
		args = slices.Insert(args, 1, "-ldflags=-s")
	}
	cmd := exec.Command("go", args...)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), "GOGC=400")
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "go %v in %s:\n%s", args, dir, out)
}

// An outcome is what a script sees of a command.
type outcome struct {
	exit           int
	stdout, stderr string
}

// run runs a command line. It splits the line at spaces and expands patterns of file names.
func (in installation) run(t *testing.T, line string) outcome {
	t.Helper()
	args := strings.Fields(line)
	for i, arg := range args {
		if strings.Contains(arg, "*") {
			args[i] = in.file(t, arg)
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), 15*time.Minute)
	defer cancel()
	var stdout, stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, filepath.Join(in.bin, args[0]), args[1:]...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = in.module, &stdout, &stderr
	cmd.Env = append(cmd.Environ(), "MR_SOCKET=./mr.sock")
	err := cmd.Run()
	require.NotNil(t, cmd.ProcessState, "%s: %v", line, err)
	return outcome{cmd.ProcessState.ExitCode(), stdout.String(), stderr.String()}
}

// file returns the first file in the module that matches a pattern.
func (in installation) file(t *testing.T, pattern string) string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(in.module, pattern))
	require.NoError(t, err)
	require.NotEmpty(t, files, pattern)
	return files[0]
}
