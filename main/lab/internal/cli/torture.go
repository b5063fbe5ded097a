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
	"slices"
	"time"

	"6.824/main/internal/command"
	"6.824/main/internal/screen"
	"6.824/main/internal/torture"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/home"
)

const tortureSynopsis = "kv|shards|pow [flags]"

// tortured maps each system to the command that runs it as processes.
var tortured = map[string]string{"kv": "kv", "shards": "kv", "pow": "pow"}

// tortureCmd passes its arguments to the subcommand torture of kv or pow.
func tortureCmd(f *flag.FlagSet) action {
	new(torture.Options).Flags().VisitAll(func(d *flag.Flag) { f.Var(d.Value, d.Name, d.Usage) })
	return runTorture
}

func runTorture(ctx context.Context, args []string, out screen.Screen) error {
	if len(args) == 0 || tortured[args[0]] == "" {
		return errors.New("usage: lab torture " + tortureSynopsis)
	}
	program, err := findCommand(ctx, tortured[args[0]])
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, program, slices.Concat([]string{"torture"}, args)...)
	cmd.Stdout, cmd.Stderr = out, os.Stderr
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = time.Minute
	if err = cmd.Run(); cmd.ProcessState == nil {
		return err
	}
	switch cmd.ProcessState.ExitCode() {
	case command.Failure:
		return errFailed
	case command.Interrupted:
		return errInterrupted
	}
	if err != nil {
		return fmt.Errorf("%s torture: %w", tortured[args[0]], err)
	}
	return nil
}

// findCommand returns the path of kv or pow: the one that was installed with lab, or else one built
// from lab's source tree.
func findCommand(ctx context.Context, name string) (string, error) {
	root, err := home.Find(ctx)
	if err != nil {
		return "", err
	}
	if err := home.RequireSolutions(root); err != nil {
		return "", err
	}
	if self, err := os.Executable(); err == nil && home.IsCached(root) {
		if path, err := exec.LookPath(filepath.Join(filepath.Dir(self), name)); err == nil {
			return path, nil
		}
	}
	source := filepath.Join(root, "main", name)
	if _, err := os.Stat(source); err != nil {
		return "", fmt.Errorf("%s is not installed: run make install in a clone", name)
	}
	tool, err := gotool.Find()
	if err != nil {
		return "", err
	}
	cache, err := gotool.CacheDir()
	if err != nil {
		return "", err
	}
	// The go command links the command again only if it is out of date.
	tree := fmt.Sprintf("%x", sha256.Sum256([]byte(root)))[:16]
	path := filepath.Join(cache, "commands", tree, name)
	_, err = tool.InTree(root).In(source).Output(ctx, "build", "-o", path, ".")
	return path, err
}
