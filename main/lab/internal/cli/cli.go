// Package cli implements the subcommands of lab.
//
// The table in commands.go lists the subcommands. Files are prefixed with the name of their
// subcommand: "lab run" is defined in run.go, with helpers in runplan.go, runseeds.go, and so on.
// main/docs/glossary.md defines the terms suite, scenario, seed, case and mutant.
package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"6.824/main/internal/command"
	"6.824/main/internal/program"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/gotool"
)

// These errors only set the exit status. A subcommand returns them after it has printed the
// reason.
var (
	errFailed      = command.Exit(command.Failure)
	errInterrupted = command.Exit(command.Interrupted)
)

// Main runs lab with the given arguments and returns its exit status.
func Main(ctx context.Context, args []string, stdout, stderr screen.Screen) int {
	writer := &errWriter{Writer: stdout.Writer}
	stdout.Writer = writer

	// stdout.Lab is the program name in the commands that lab suggests to the user. It matches how
	// lab was invoked, such as "./lab" or "go tool lab". The output of "lab grade" may be read on
	// another machine, so it must not use a local path as the name.
	invocation := program.Invocation("lab")
	isPortable := strings.HasPrefix(invocation, "go ")
	if len(args) > 0 && (args[0] != "grade" || isPortable) {
		stdout.Lab = invocation
	}

	err := dispatch(ctx, args, stdout)
	status := command.Report(stderr, "lab", withExitStatus(ctx, err))
	if writer.failed() {
		fmt.Fprintf(stderr, "lab: standard output: %v\n", writer.err)
		status = max(status, command.Failure)
	}
	return status
}

// withExitStatus attaches an exit status to a subcommand's error. Failed tests are reported as
// [errFailed], so an error without a status means that lab could not run the tests: the arguments
// are wrong, Go is not installed, or the code does not compile.
func withExitStatus(ctx context.Context, err error) error {
	if command.HasStatus(err) {
		return err
	}
	if ctx.Err() != nil {
		return command.WithStatus(command.Interrupted, errors.New("interrupted"))
	}
	if buildErr, ok := errors.AsType[*gotool.BuildError](err); ok {
		err = fmt.Errorf("%w\n%s", err, buildErr.Output)
	}
	return command.WithStatus(command.CannotRun, err)
}
