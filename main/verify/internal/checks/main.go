// Checks runs the project's checks, which steps.go lists. Run it in the root of a clone.
//
//	checks ci [-since REVISION] [-rotation N] [-budget TIME] [-n]
//	checks full [-jobs N] [-n] [STEP...]
//
// The first is .ci/run: the steps that every change must pass, and then as many of the others as
// fit into the budget. The second is make full: all steps. Both go on after a failure, keep each
// step's output in .checks, and end with a table of steps and times.
//
// The exit status is 0 if all steps that ran have passed, 1 if one has failed, 2 if the checks
// could not run, and 130 after Ctrl-C.
package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"

	"6.824/main/internal/interrupt"
	"6.824/main/internal/screen"
)

func main() {
	ctx := interrupt.Context()
	r := &runner{root: ".", out: screen.Of(os.Stdout)}
	err := errors.New("usage: checks ci|full [flags]")
	switch args := os.Args[1:]; {
	case len(args) == 0:
	case args[0] == "ci":
		err = r.ci(ctx, gate, long, args[1:])
	case args[0] == "full":
		err = r.full(ctx, slices.Concat(gate, long, optional), args[1:])
	}
	switch {
	case r.failed():
		os.Exit(1)
	case ctx.Err() != nil:
		os.Exit(interrupt.Status)
	case err != nil:
		fmt.Fprintln(os.Stderr, "checks:", err)
		os.Exit(2)
	}
}

// git returns the output of a git command in the clone, without the line end.
func (r *runner) git(args ...string) (string, error) {
	cmd := exec.Command("git", args...)
	cmd.Dir = r.root
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("git %s: %w: %s", args[0], err, strings.TrimSpace(stderr.String()))
	}
	return strings.TrimSuffix(string(out), "\n"), nil
}

// gitFiles returns the file names that a git command prints with -z.
func (r *runner) gitFiles(args ...string) ([]string, error) {
	out, err := r.git(args...)
	return strings.FieldsFunc(out, func(c rune) bool { return c == 0 }), err
}
