// Package cli implements the commands of lab.
package cli

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"runtime"
	"slices"
	"strings"
	"syscall"

	"6.824/main/internal/interrupt"
	"6.824/main/internal/program"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/gotool"
	"6.824/main/lab/internal/suites"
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
  lab view TRACE.jsonl [-o FILE]      make a page to step through a recorded run; or text,
                                      a ShiViz log, Chrome trace events
  lab diff A.jsonl B.jsonl [flags]    find where two traces of one seed diverge
  lab mutants [suite] [flags]         check that the suites find known bugs
  lab torture kv|shards|pow [-for D]  run real processes under faults, and check what clients see
  lab tour LAB [-o FILE]              make a page that explains a lab by recorded runs
  lab play [LAB] [-code DIR]          serve the playground: crash servers, drop messages, rewind
  lab site -o DIR                     write the playground and the tours as a static site
  lab new LAB DIRECTORY               begin a lab of your own: what its tests need, to be filled in
  lab handout LAB DIRECTORY           write a kit for students, without the solution of that lab
  lab completion bash|zsh|fish        print the script that completes these in a shell
  lab version                         print the version

A suite is a lab, such as raft, or the directory of a package whose tests run one, such
as ./mypkg. Patterns work, too: lab run 'raft/Snapshot*'. In a folder of your own code,
lab run tests that code, and the default is the folder's lab; elsewhere it is all labs.
lab run -h, lab view -h and so on list the flags.
`

// The exit statuses.
const (
	success     = 0
	failed      = 1
	unable      = 2 // wrong arguments, no toolchain, a package that does not build
	interrupted = interrupt.Status
)

// These errors set the exit status. Their reason has been printed already.
var (
	errFailed      = errors.New("failed")
	errInterrupted = errors.New("interrupted")
)

// Main runs lab with the given arguments and returns its exit status.
func Main(ctx context.Context, args []string, stdout, stderr screen.Screen) int {
	out := &checked{Writer: stdout.Writer}
	stdout.Writer = out
	// A grade may be read on another machine, so it names no path of lab.
	if lab := program.Invocation("lab"); len(args) > 0 &&
		(args[0] != "grade" || strings.HasPrefix(lab, "go ")) {
		stdout.Writer = pasteable{out, lab}
	}
	status := statusOf(ctx, dispatch(ctx, args, stdout), stderr)
	if out.err != nil && !errors.Is(out.err, syscall.EPIPE) {
		fmt.Fprintf(stderr, "lab: standard output: %v\n", out.err)
		status = max(status, failed)
	}
	return status
}

// checked keeps the first error of a writer, so that a full disk does not go unnoticed.
type checked struct {
	io.Writer
	err error
}

func (c *checked) Write(p []byte) (int, error) {
	n, err := c.Writer.Write(p)
	if c.err == nil {
		c.err = err
	}
	return n, err
}

// statusOf prints an error, unless its reason has been printed, and returns the exit status.
func statusOf(ctx context.Context, err error, stderr screen.Screen) int {
	var build *gotool.BuildError
	switch {
	case err == nil || errors.Is(err, flag.ErrHelp):
		return success
	case errors.Is(err, errFailed):
		return failed
	case errors.Is(err, errInterrupted):
		return interrupted
	case ctx.Err() != nil:
		fmt.Fprintln(stderr, "lab: interrupted")
		return interrupted
	case errors.As(err, &build):
		fmt.Fprintf(stderr, "lab: %v\n%s\n", err, build.Output)
		return unable
	}
	fmt.Fprintf(stderr, "lab: %v\n", err)
	return unable
}

func dispatch(ctx context.Context, args []string, out screen.Screen) error {
	if len(args) == 0 {
		fmt.Fprint(out, usage)
		return nil
	}
	if program.AnswerVersion(out, "lab", args) {
		return nil
	}
	commands := map[string]func(context.Context, []string, screen.Screen) error{
		"list": list, "run": run, "replay": replay, "merge": merge, "view": show, "diff": diff,
		"mutants": hunt, "new": begin, "grade": gradeCommand, "tour": writeTour,
		"completion": completion, "version": printVersion, "handout": writeHandout,
		"gradescope": gradescopeCommand, "play": servePlayground, "site": writeSite,
		"torture": tortureCommand,
	}
	switch name := args[0]; name {
	case "help", "-h", "-help", "--help":
		if len(args) > 1 && commands[args[1]] != nil {
			return commands[args[1]](ctx, []string{"-h"}, out)
		}
		fmt.Fprint(out, usage)
		return nil
	default:
		command, ok := commands[name]
		if !ok {
			known := slices.Sorted(maps.Keys(commands))
			return &suites.UnknownError{What: "command", Name: name,
				Near: suites.Near(name, known), Known: known}
		}
		return command(ctx, args[1:], out)
	}
}

// parse parses flags and other arguments in any order. It returns the latter, of which there may
// be atMost.
func parse(f *flag.FlagSet, synopsis string, args []string, atMost int,
	out screen.Screen) ([]string, error) {
	f.SetOutput(io.Discard) // Main prints the error
	var rest []string
	for {
		err := f.Parse(args)
		if errors.Is(err, flag.ErrHelp) {
			fmt.Fprintf(out, "usage: lab %s\n", synopsis)
			f.SetOutput(out)
			f.PrintDefaults()
			return nil, err
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w; usage: lab %s (-h lists the flags)", f.Name(), err,
				synopsis)
		}
		if f.NArg() == 0 {
			break
		}
		rest = append(rest, f.Arg(0))
		args = f.Args()[1:]
	}
	if len(rest) > atMost {
		return nil, fmt.Errorf("%s: unexpected argument %q; usage: lab %s", f.Name(),
			rest[atMost], strings.TrimSpace(synopsis))
	}
	return rest, nil
}

// positive returns an error if one of these integer flags was set to less than 1.
func positive(f *flag.FlagSet, names ...string) error {
	var err error
	f.Visit(func(given *flag.Flag) {
		for _, name := range names {
			if given.Name != name {
				continue
			}
			switch value := given.Value.(flag.Getter).Get().(type) {
			case int:
				if value >= 1 {
					return
				}
			case int64:
				if value >= 1 {
					return
				}
			}
			err = fmt.Errorf("%s: -%s must be 1 or more", f.Name(), name)
		}
	})
	return err
}

// cores returns the default number of concurrent processes.
func cores() int { return runtime.GOMAXPROCS(0) }
