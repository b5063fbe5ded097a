package cli

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math"
	"strings"

	"6.824/main/internal/command"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/lang/zh"
)

// A subcommand is a row of [subcommands].
type subcommand struct {
	name     string
	synopsis string // follows the name in the command's own help, and in errors
	help     []helpLine
	operands int // at most
	// flags declares the flags, and returns the action that runs once they are parsed.
	flags    func(*flag.FlagSet) action
	complete completer // of the first operand; nil for a file
	forwards bool      // the action gets all arguments, not only the operands
}

// A helpLine is a line of lab help: the arguments after the command's name, and what they do.
type helpLine struct{ args, does string }

// An action does the work of a command. args are the operands.
type action func(ctx context.Context, args []string, out screen.Screen) error

// subcommands are the source of dispatch, help and completion. lab help lists them in this order.
var subcommands = []*subcommand{
	{name: "list", synopsis: "[suite] [flags]", operands: 1, flags: listCmd, complete: labs,
		help: []helpLine{{"[suite]", "list the labs, or the scenarios of one with their papers"}}},
	{name: "run", synopsis: "[suite[/scenario]] [flags]", operands: 1, flags: runCmd,
		complete: labsAndTests, help: []helpLine{
			{"[suite[/scenario]] [flags]", "run many seeds on all cores"},
			{"2A", "run one part of a lab, as your year numbers it"},
			{"raft -code ~/6.824/src", "run them on your code for the course, as it is"},
			{"-compare", "put your code's times and costs beside those of our solutions"},
			{"… -shard I/N -result FILE", "run a share of the seeds, as a task of a job array"}}},
	{name: "merge", synopsis: "FILE|DIRECTORY …", operands: math.MaxInt, flags: mergeCmd,
		help: []helpLine{{"FILE|DIRECTORY …", "merge the result files of all shares"}}},
	{name: "grade",
		synopsis: "[lab] [DIR] | grade [lab] -code DIR | grade [lab] -class DIR [flags]",
		operands: 2, flags: gradeCmd, help: []helpLine{
			{"DIRECTORY", "say what your code is worth, part by part; also a class's"}}},
	{name: "gradescope", synopsis: "LAB [flags]", operands: 1, flags: gradescopeCmd,
		complete: skeletons,
		help:     []helpLine{{"LAB [-o FILE.zip]", "write an autograder for Gradescope"}}},
	{name: "replay", synopsis: "FILE [flags]", operands: 1, flags: replayCmd, help: []helpLine{
		{"FILE [-o PAGE.html]", "run a shrunk failure again, or a playground's case or link"},
		{"FILE -debug", "… in Delve, just before the failing event"}}},
	{name: "view", synopsis: "TRACE.jsonl [-o FILE] [flags]", operands: 1, flags: viewCmd,
		help: []helpLine{{"TRACE.jsonl [-o FILE]", "make a page to step through a recorded run; " +
			"or text,\na ShiViz log, Chrome trace events"}}},
	{name: "diff", synopsis: "A.jsonl B.jsonl [flags]", operands: 2, flags: diffCmd,
		help: []helpLine{{"A.jsonl B.jsonl [flags]",
			"find where two traces of one seed diverge"}}},
	{name: "mutants", synopsis: "[suite] [flags]", operands: 1, flags: mutantsCmd, complete: labs,
		help: []helpLine{{"[suite] [flags]", "check that the suites find known bugs"},
			{"raft -generate", "make mechanical bugs in any code, and list those not found"}}},
	{name: "torture", synopsis: tortureSynopsis, operands: 1, flags: tortureCmd, forwards: true,
		help: []helpLine{{"kv|shards|pow [-for D]",
			"run real processes under faults, and check what clients see"}}},
	{name: "tour", synopsis: "LAB [-o FILE] [-lang zh]", operands: 1, flags: tourCmd,
		complete: labs, help: []helpLine{
			{"LAB [-o FILE]", "make a page that explains a lab by recorded runs"}}},
	{name: "play", synopsis: "[LAB[/SCENE]] [flags]", operands: 1, flags: playCmd,
		help: []helpLine{
			{"[LAB] [-code DIR]", "serve the playground: crash servers, drop messages, rewind"},
			{"LAB/SCENE", "… at one of its scenes or challenges"}}},
	{name: "site", synopsis: "-o DIR [flags]", flags: siteCmd,
		help: []helpLine{{"-o DIR", "write the assignments, playground and tours as a site"}}},
	{name: "new", synopsis: "LAB DIRECTORY [-from DIR] [-lang zh], or new -update [DIRECTORY]",
		operands: 2, flags: newCmd, complete: newChoices, help: []helpLine{
			{"LAB DIRECTORY", "begin a lab of your own: what its tests need, to be filled in"},
			{"LAB DIRECTORY -from DIR", "… on top of your earlier lab, instead of our solution"},
			{"protocol DIRECTORY", "begin a protocol of your own, with a test under faults"}}},
	{name: "handout", synopsis: "LAB DIRECTORY [-lang zh]", operands: 2, flags: handoutCmd,
		complete: skeletons, help: []helpLine{
			{"LAB DIRECTORY", "write a kit for students, without the solution of that lab"}}},
	{name: "completion", synopsis: "bash|zsh|fish", operands: 1, flags: noFlags(completionCmd),
		complete: shells, help: []helpLine{
			{"bash|zsh|fish", "print the script that completes these in a shell"}}},
	{name: "version", synopsis: "[-source]", flags: versionCmd,
		help: []helpLine{{"", "print the version"}}},
}

func noFlags(run action) func(*flag.FlagSet) action {
	return func(*flag.FlagSet) action { return run }
}

func commandsByName() map[string]*subcommand {
	byName := map[string]*subcommand{}
	for _, c := range subcommands {
		byName[c.name] = c
	}
	return byName
}

// usage returns the text of lab help.
func usage() string {
	const column = 38 // at which the descriptions begin
	text := "lab runs the test suites of 6.824.\n\n"
	for _, c := range subcommands {
		for _, line := range c.help {
			text += fmt.Sprintf("%-*s%s\n", column, "  lab "+c.name+" "+line.args,
				strings.ReplaceAll(line.does, "\n", "\n"+strings.Repeat(" ", column)))
		}
	}
	return text + `
A suite is a lab, such as raft, or the directory of a package whose tests run one, such
as ./mypkg. Patterns work, too: lab run "raft/Snapshot*". In a folder of your own code,
lab run tests that code, and the default is the folder's lab; elsewhere it is all labs.
In a module from lab new, lab run follows the assignment's steps, and lab run . runs all.
lab run -h, lab view -h and so on list the flags.
`
}

// greet prints the commands that a learner needs, in the learner's language.
func greet(out screen.Screen, args ...string) error {
	f := flag.NewFlagSet("lab", flag.ContinueOnError)
	chosen := languageFlag(f)
	if err := command.Parse(f, args, "", out); err != nil {
		return err
	} else if f.NArg() > 0 {
		return fmt.Errorf("flags follow the command, as in: lab %s -lang zh", f.Arg(0))
	}
	lang, err := chosen()
	if err != nil {
		return err
	}
	out.Words = zh.For(lang)
	fmt.Fprintln(out, out.Say(`lab tests your distributed systems under lost messages and crashes.

  lab new raft1 ../myraft   begin a lab; lab new lists them all
  lab run                   test your code, and name the next step
  lab replay FILE           run a failure again
  lab grade                 say what your code is worth, part by part
  lab play                  crash servers by hand, in a browser

lab help lists the other commands. 中文：lab -lang zh`))
	return nil
}

// dispatch runs the subcommand that args name. Without one, it greets a learner.
func dispatch(ctx context.Context, args []string, out screen.Screen) error {
	byName := commandsByName()
	switch last := len(args) - 1; {
	case len(args) == 0, strings.HasPrefix(args[0], "-lang"):
		return greet(out, args...)
	case len(args) > 2 && args[0] == "completion" && args[1] == "--":
		complete(ctx, args[2:last], args[last], out)
		return nil
	case len(args) > 1 && byName[args[1]] != nil:
		args = command.ExpandHelp(args)
	}
	c, err := command.Choose("lab", usage(), byName, args, out)
	if err != nil {
		return err
	}
	return c.run(ctx, args[1:], out)
}

// declare returns a new set of the command's flags, and the action that reads them.
func (c *subcommand) declare() (*flag.FlagSet, action) {
	f := flag.NewFlagSet(c.name, flag.ContinueOnError)
	return f, c.flags(f)
}

// run parses flags and operands, in any order, and runs the command.
func (c *subcommand) run(ctx context.Context, args []string, out screen.Screen) error {
	f, act := c.declare()
	line := "usage: lab " + c.name + " " + c.synopsis
	operands, err := command.ParseMixed(f, args, line+"\n", out)
	switch {
	case err != nil:
		err = fmt.Errorf("%s: %w; %s (-h lists the flags)", f.Name(), err, line)
	case len(operands) > c.operands:
		err = fmt.Errorf("%s: unexpected argument %q; %s", f.Name(), operands[c.operands], line)
	case c.forwards:
		operands = args
	}
	if err != nil {
		if f.Lookup("result") != nil && !errors.Is(err, flag.ErrHelp) {
			markResult(ctx, args, err)
		}
		return err
	}
	err = act(ctx, operands, out)
	if _, ok := errors.AsType[needs](err); ok {
		return fmt.Errorf("%s: %w; %s", f.Name(), err, line)
	}
	return err
}

// needs is the error of an action whose command line lacks something. The user also sees the
// command's synopsis.
type needs string

func (what needs) Error() string { return "needs " + string(what) }
