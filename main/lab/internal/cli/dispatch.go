package cli

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"strings"

	"6.824/main/internal/command"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/sweep"
)

// A missingArgError describes a required argument that is missing, such as "a file". When an
// action returns this error, the user also sees the subcommand's usage line.
type missingArgError string

func (e missingArgError) Error() string { return "needs " + string(e) }

// dispatch runs the subcommand named by args[0]. Without a subcommand, it prints a short help
// text.
func dispatch(ctx context.Context, args []string, out screen.Screen) error {
	if len(args) == 0 || strings.HasPrefix(args[0], "-lang") {
		return printShortHelp(args, out)
	}

	// The shell completion scripts call "lab completion -- WORD...".
	if len(args) > 2 && args[0] == "completion" && args[1] == "--" {
		printCompletions(ctx, args[2:], out)
		return nil
	}

	byName := subcommandsByName()
	if len(args) > 1 && byName[args[1]] != nil {
		args = command.ExpandHelp(args) // "lab help run" means "lab run -h".
	}
	cmd, err := command.Choose("lab", helpText(), byName, args, out)
	if err != nil {
		return err
	}
	return cmd.run(ctx, args[1:], out)
}

// run parses the subcommand's arguments and runs its action.
func (c *subcommand) run(ctx context.Context, args []string, out screen.Screen) error {
	flags := flag.NewFlagSet(c.name, flag.ContinueOnError)
	runAction := c.define(flags)

	operands, err := c.parse(flags, args, out)
	if err != nil {
		// "lab run" and "lab grade" can save their results with -result FILE.
		if flags.Lookup("result") != nil && !errors.Is(err, flag.ErrHelp) {
			markResultFileStale(ctx, args, err)
		}
		return err
	}
	if c.wantsRawArgs {
		operands = args
	}

	err = runAction(ctx, operands, out)
	if _, ok := errors.AsType[missingArgError](err); ok {
		return fmt.Errorf("%s: %w; %s", c.name, err, c.usage())
	}
	return err
}

// parse parses flags and operands, which may come in any order, and returns the operands.
func (c *subcommand) parse(flags *flag.FlagSet, args []string, out io.Writer) ([]string, error) {
	operands, err := command.ParseMixed(flags, args, c.usage()+"\n", out)
	if err != nil {
		return nil, fmt.Errorf("%s: %w; %s (-h lists the flags)", c.name, err, c.usage())
	}
	if len(operands) > c.maxOperands {
		extra := operands[c.maxOperands]
		return nil, fmt.Errorf("%s: unexpected argument %q; %s", c.name, extra, c.usage())
	}
	return operands, nil
}

func (c *subcommand) usage() string {
	return "usage: lab " + c.name + " " + c.synopsis
}

// markResultFileStale looks for "-result FILE" in a command line that could not be parsed, and
// writes parseErr to a marker file that flags FILE as stale. Otherwise "lab merge" could mistake a
// FILE that is left over from an earlier run for the result of this run.
func markResultFileStale(ctx context.Context, args []string, parseErr error) {
	for i, arg := range args {
		name, path, hasValue := strings.Cut(arg, "=")
		if name != "-result" && name != "--result" {
			continue
		}
		if !hasValue && i+1 < len(args) {
			path = args[i+1]
		}

		task, err := sweep.Begin(path)
		if err != nil {
			continue // The caller reports parseErr, which matters more.
		}
		task.End(ctx, parseErr)
	}
}
