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
	"6.824/main/lab/internal/gotool"
)

const usage = `lab runs the test suites of 6.824.

  lab list [suite]                    list the labs, or the scenarios of one with their papers
  lab run [suite[/scenario]] [flags]  run many seeds on all cores
  lab run 2A                          run one part of a lab, as your year numbers it
  lab run raft -code ~/6.824/src      run them on your code for the course, as it is
  lab run … -shard I/N -result FILE   run a share of the seeds, as a task of a job array
  lab merge FILE|DIRECTORY …          merge the result files of all shares
  lab grade DIRECTORY                 say what your code is worth, part by part; also a class's
  lab gradescope LAB [-o FILE.zip]    write an autograder for Gradescope
  lab replay FILE [-o PAGE.html]      run a shrunk failure again, or a playground's case or link
  lab replay FILE -debug              … in Delve, just before the failing event
  lab view TRACE.jsonl [-o FILE]      make a page to step through a recorded run; or text,
                                      a ShiViz log, Chrome trace events
  lab diff A.jsonl B.jsonl [flags]    find where two traces of one seed diverge
  lab mutants [suite] [flags]         check that the suites find known bugs
  lab mutants raft -generate          make mechanical bugs in any code, and list those not found
  lab torture kv|shards|pow [-for D]  run real processes under faults, and check what clients see
  lab tour LAB [-o FILE]              make a page that explains a lab by recorded runs
  lab play [LAB] [-code DIR]          serve the playground: crash servers, drop messages, rewind
  lab site -o DIR                     write the playground and the tours as a static site
  lab new LAB DIRECTORY               begin a lab of your own: what its tests need, to be filled in
  lab handout LAB DIRECTORY           write a kit for students, without the solution of that lab
  lab completion bash|zsh|fish        print the script that completes these in a shell
  lab version                         print the version

A suite is a lab, such as raft, or the directory of a package whose tests run one, such
as ./mypkg. Patterns work, too: lab run "raft/Snapshot*". In a folder of your own code,
lab run tests that code, and the default is the folder's lab; elsewhere it is all labs.
lab run -h, lab view -h and so on list the flags.
`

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
		stdout.Writer = pasteable(out, lab)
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

// dispatch runs the subcommand that args name. Without one, it prints the usage.
func dispatch(ctx context.Context, args []string, out screen.Screen) error {
	commands := map[string]func(context.Context, []string, screen.Screen) error{
		"list": listCmd, "run": runCmd, "merge": mergeCmd, "grade": gradeCmd,
		"gradescope": gradescopeCmd, "replay": replayCmd, "view": viewCmd, "diff": diffCmd,
		"mutants": mutantsCmd, "torture": tortureCmd, "tour": tourCmd, "play": playCmd,
		"site": siteCmd, "new": newCmd, "handout": handoutCmd, "completion": completionCmd,
		"version": versionCmd,
	}
	if len(args) == 0 {
		args = []string{"help"}
	}
	if len(args) > 1 && commands[args[1]] != nil {
		args = command.ExpandHelp(args)
	}
	run, err := command.Choose("lab", usage, commands, args, out)
	if err != nil {
		return err
	}
	return run(ctx, args[1:], out)
}

// parse parses flags and up to atMost operands, in any order, and returns the operands.
func parse(f *flag.FlagSet, synopsis string, args []string, atMost int,
	out screen.Screen) ([]string, error) {
	line := "usage: lab " + synopsis
	operands, err := command.ParseMixed(f, args, line+"\n", out)
	if err != nil {
		return nil, fmt.Errorf("%s: %w; %s (-h lists the flags)", f.Name(), err, line)
	}
	if len(operands) > atMost {
		return nil, fmt.Errorf("%s: unexpected argument %q; %s", f.Name(), operands[atMost], line)
	}
	return operands, nil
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
