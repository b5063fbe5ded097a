// Package cli implements the commands of lab.
package cli

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"6.824/main/internal/command"
	"6.824/main/internal/program"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/gotool"
)

// A subcommand returns one of these errors after it has printed the reason itself.
var (
	errFailed      = command.Exit(command.Failure)
	errInterrupted = command.Exit(command.Interrupted)
)

// Main runs lab with the given arguments and returns its exit status.
func Main(ctx context.Context, args []string, stdout, stderr screen.Screen) int {
	out := &errWriter{Writer: stdout.Writer}
	stdout.Writer = out
	// Suggested commands begin as the user has started lab. Grades may be read on another machine,
	// so they don't name the path of lab's executable.
	if lab := program.Invocation("lab"); len(args) > 0 &&
		(args[0] != "grade" || strings.HasPrefix(lab, "go ")) {
		stdout.Lab = lab
	}
	status := command.Report(stderr, "lab", withStatus(ctx, dispatch(ctx, args, stdout)))
	if out.err != nil && !errors.Is(out.err, syscall.EPIPE) {
		fmt.Fprintf(stderr, "lab: standard output: %v\n", out.err)
		status = max(status, command.Failure)
	}
	return status
}

// errWriter keeps the first error of a writer, so that a full disk does not go unnoticed.
type errWriter struct {
	io.Writer
	err error
}

func (w *errWriter) Write(p []byte) (int, error) {
	n, err := w.Writer.Write(p)
	if w.err == nil {
		w.err = err
	}
	return n, err
}

// withStatus gives an exit status to the error of a subcommand. Failed tests are [errFailed], so
// any other error means that lab could not run: wrong arguments, no toolchain, or code that does
// not build.
func withStatus(ctx context.Context, err error) error {
	if command.HasStatus(err) {
		return err
	}
	if ctx.Err() != nil {
		return command.WithStatus(command.Interrupted, errors.New("interrupted"))
	}
	if build, ok := errors.AsType[*gotool.BuildError](err); ok {
		err = fmt.Errorf("%w\n%s", err, build.Output)
	}
	return command.WithStatus(command.CannotRun, err)
}

// positive returns an error if one of these integer flags was set to less than 1.
func positive(f *flag.FlagSet, names ...string) error {
	var err error
	f.Visit(func(given *flag.Flag) {
		if n, _ := strconv.Atoi(given.Value.String()); n < 1 && slices.Contains(names, given.Name) {
			err = fmt.Errorf("%s: -%s must be 1 or more", f.Name(), given.Name)
		}
	})
	return err
}

// cores returns the default number of concurrent processes.
func cores() int { return runtime.GOMAXPROCS(0) }

const codeUsage = "test the code in `DIR`, a repository of the course's labs " +
	"such as ~/6.824/src; lab changes nothing in it"
