package gotool

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"

	"6.824/main/internal/goenv"
	"6.824/main/internal/killed"
	"6.824/main/internal/procgroup"
)

// Output runs the go command with args, and returns its standard output without surrounding white
// space. The output is returned even if the command fails.
func (t Tool) Output(ctx context.Context, args ...string) (string, error) {
	stdout, stderr, err := t.run(ctx, nil, args...)
	output := strings.TrimSpace(string(stdout))
	if err == nil {
		return output, nil
	}
	if ctx.Err() != nil {
		return output, ctx.Err()
	}

	reason := strings.TrimSpace(string(stderr))
	if reason == "" {
		reason = err.Error()
	}
	return output, fmt.Errorf("go %s: %s", args[0], reason)
}

// readGoEnv runs "go env -json" for the named variables, and decodes the output into result. It
// also returns the raw output.
func (t Tool) readGoEnv(ctx context.Context, result any, names ...string) ([]byte, error) {
	stdout, stderr, err := t.run(ctx, nil, append([]string{"env", "-json"}, names...)...)
	if err != nil {
		return nil, fmt.Errorf("go env: %s", failureMessage(stderr, err))
	}
	if err := json.Unmarshal(stdout, result); err != nil {
		return nil, fmt.Errorf("go env: %s", failureMessage(stderr, err))
	}
	return stdout, nil
}

// run runs the go command with args and the additional environment variables extraEnv. It retries
// if the command is killed, for example for lack of memory.
func (t Tool) run(ctx context.Context, extraEnv []string, args ...string) (
	stdout, stderr []byte, err error) {
	args, cleanup, err := t.addUserOverlay(args)
	if err != nil {
		return nil, []byte(err.Error()), err
	}
	defer cleanup()
	args = t.addModFileFlags(args)

	killed.Retry(ctx, func() bool {
		stdout, stderr, err = t.runOnce(ctx, extraEnv, args)
		return killed.GoCommand(err, string(stderr))
	})
	return stdout, stderr, err
}

// addModFileFlags adds -modfile and -mod=mod to args if [Tool.WithModFiles] supplies an
// alternative go.mod for the tool's directory.
func (t Tool) addModFileFlags(args []string) []string {
	subcommand := args[0]
	loadsPackages := subcommand == "list" || subcommand == "build" || subcommand == "test"
	if t.modFileFor == nil || !loadsPackages {
		return args
	}
	modFile := t.modFileFor(t.dir)
	if modFile == "" {
		return args
	}
	return append([]string{subcommand, "-modfile=" + modFile, "-mod=mod"}, args[1:]...)
}

// runOnce runs the go command with exactly the given arguments, and does not retry.
func (t Tool) runOnce(ctx context.Context, extraEnv, args []string) (
	stdout, stderr []byte, err error) {
	cmd := exec.CommandContext(ctx, t.path, args...)
	cmd.Env = t.environ(extraEnv)
	if t.dir != "" {
		cmd.Dir = t.dir
		cmd.Env = append(cmd.Env, "PWD="+t.dir)
	}
	cmd.Cancel = func() error {
		if runtime.GOOS == "windows" { // Windows can't send an interrupt
			return procgroup.Kill(cmd.Process)
		}
		// An interrupt lets the go command remove its work directory before it exits.
		return cmd.Process.Signal(os.Interrupt)
	}

	var outBuf, errBuf bytes.Buffer
	cmd.Stdout = &outBuf
	cmd.Stderr = &errBuf
	err = cmd.Run()
	return outBuf.Bytes(), errBuf.Bytes(), err
}

// environ returns the complete environment for the go command, including extraEnv.
func (t Tool) environ(extraEnv []string) []string {
	// The user's go.work, -mod and -modfile settings must not apply inside the library's tree.
	kind := t.moduleKind
	if kind == goenv.Users && IsWithin(t.libraryRoot, t.dir) {
		kind = goenv.Ours
	}
	// Less frequent garbage collection makes the compiler about 10% faster. This default comes
	// first, so that a GOGC in the user's environment overrides it.
	defaults := []string{"GOGC=400"}
	return slices.Concat(defaults, os.Environ(), extraEnv, goenv.Read().Env(kind, t.env...))
}

// downloadNotice begins the lines in which the go command reports the download of a module.
const downloadNotice = "go: downloading"

// failureMessage returns the error output of a failed go command, or the text of err if there is
// no output. It drops download notices but keeps all other lines, because the last ones often say
// how to fix the problem.
func failureMessage(stderr []byte, err error) string {
	var text strings.Builder
	for line := range strings.Lines(string(stderr)) {
		if !strings.HasPrefix(line, downloadNotice) {
			text.WriteString(line)
		}
	}
	message := strings.TrimPrefix(strings.TrimSpace(text.String()), "go: ")
	if message == "" {
		return err.Error()
	}
	return message
}
