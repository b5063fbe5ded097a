package cli

import (
	"context"
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"6.824/main/internal/command"
	"6.824/main/internal/screen"
	"6.824/main/internal/torture"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/home"
)

const tortureSynopsis = "kv|shards|pow [flags]"

// tortureCommands maps each system that "lab torture" can test to the command that implements it.
var tortureCommands = map[string]string{"kv": "kv", "shards": "kv", "pow": "pow"}

// defineTorture defines "lab torture", which tests a cluster of real processes under faults. It
// only forwards its arguments to "kv torture" or "pow torture". The flags are defined here too,
// for help, completion and syntax checks.
func defineTorture(flags *flag.FlagSet) action {
	var opts torture.Options
	opts.Flags().VisitAll(func(f *flag.Flag) {
		flags.Var(f.Value, f.Name, f.Usage)
	})
	return runTorture
}

// runTorture runs the torture test of the system named by args[0], and propagates its exit status.
func runTorture(ctx context.Context, args []string, out screen.Screen) error {
	name, ok := tortureCommands[optionalOperand(args)]
	if !ok {
		return errors.New("usage: lab torture " + tortureSynopsis)
	}
	executable, err := findOrBuildCommand(ctx, name)
	if err != nil {
		return err
	}

	cmd := exec.CommandContext(ctx, executable, append([]string{"torture"}, args...)...)
	cmd.Stdout = out
	cmd.Stderr = os.Stderr
	// On cancellation, give the command time to stop its cluster.
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = time.Minute

	err = cmd.Run()
	if cmd.ProcessState == nil {
		return err // The command did not start.
	}
	switch cmd.ProcessState.ExitCode() {
	case command.Failure:
		return errFailed
	case command.Interrupted:
		return errInterrupted
	}
	if err != nil {
		return fmt.Errorf("%s torture: %w", name, err)
	}
	return nil
}

// findOrBuildCommand returns the path of the command kv or pow. An installed lab uses the
// executable in its own directory, if there is one. Otherwise the command is built from source.
func findOrBuildCommand(ctx context.Context, name string) (string, error) {
	root, err := findTreeWithReferences(ctx)
	if err != nil {
		return "", err
	}

	// An installed lab unpacks its sources into the user's cache.
	isInstalled := home.IsCached(root)
	if self, err := os.Executable(); err == nil && isInstalled {
		if path, err := exec.LookPath(filepath.Join(filepath.Dir(self), name)); err == nil {
			return path, nil
		}
	}
	return buildCommand(ctx, root, name)
}

// buildCommand builds the named command from the source tree at root, and returns the path of the
// executable.
func buildCommand(ctx context.Context, root, name string) (string, error) {
	sourceDir := filepath.Join(root, "main", name)
	if _, err := os.Stat(sourceDir); err != nil {
		return "", fmt.Errorf("%s is not installed: run make install in a clone", name)
	}
	tool, err := gotool.Find()
	if err != nil {
		return "", err
	}
	cacheDir, err := gotool.CacheDir()
	if err != nil {
		return "", err
	}

	// Each source tree has a fixed output path, so "go build" can skip an up-to-date executable.
	const hashBytes = 8
	rootHash := sha256.Sum256([]byte(root))
	path := filepath.Join(cacheDir, "commands", fmt.Sprintf("%x", rootHash[:hashBytes]), name)
	_, err = tool.InLibrary(root).In(sourceDir).Output(ctx, "build", "-o", path, ".")
	return path, err
}
