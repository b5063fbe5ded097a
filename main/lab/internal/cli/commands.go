package cli

import (
	"context"
	"flag"
	"math"

	"6.824/main/internal/screen"
)

// A subcommand describes one of lab's subcommands, such as "lab run".
type subcommand struct {
	name        string
	synopsis    string     // the arguments, as shown in usage messages
	help        []helpLine // the subcommand's lines in "lab help"
	maxOperands int        // maximum number of arguments that are not flags

	// define defines the subcommand's flags, and returns the action to run after parsing them.
	define func(*flag.FlagSet) action
	// complete lists the shell completions for the first operand. If it is nil, the shell
	// completes file names.
	complete completer
	// wantsRawArgs makes the action receive all arguments, including the flags.
	wantsRawArgs bool
}

// A helpLine shows one way to call a subcommand.
type helpLine struct {
	args string // the arguments after the subcommand's name
	doc  string // what the subcommand does with these arguments
}

// An action does the work of a subcommand. args holds the operands.
type action func(ctx context.Context, args []string, out screen.Screen) error

// subcommands drives dispatch, help and shell completion. "lab help" lists them in this order.
var subcommands = []*subcommand{
	{
		name:        "list",
		synopsis:    "[suite] [flags]",
		maxOperands: 1,
		define:      defineList,
		complete:    completeLab,
		help: []helpLine{
			{args: "[suite]", doc: "list the labs, or the scenarios of one with their papers"},
		},
	},
	{
		name:        "run",
		synopsis:    "[suite[/scenario]] [flags]",
		maxOperands: 1,
		define:      defineRun,
		complete:    completeLabOrTest,
		help: []helpLine{
			{args: "[suite[/scenario]] [flags]", doc: "run many seeds on all cores"},
			{args: "2A", doc: "run one part of a lab, as your year numbers it"},
			{
				args: "raft -code ~/6.824/src",
				doc:  "run them on your code for the course, as it is",
			},
			{
				args: "-compare",
				doc:  "put your code's times and costs beside those of our solutions",
			},
			{
				args: "… -shard I/N -result FILE",
				doc:  "run a share of the seeds, as a task of a job array",
			},
		},
	},
	{
		name:        "merge",
		synopsis:    "FILE|DIRECTORY …",
		maxOperands: math.MaxInt,
		define:      defineMerge,
		help: []helpLine{
			{args: "FILE|DIRECTORY …", doc: "merge the result files of all shares"},
		},
	},
	{
		name:        "grade",
		synopsis:    "[lab] [DIR] | grade [lab] -code DIR | grade [lab] -class DIR [flags]",
		maxOperands: 2,
		define:      defineGrade,
		help: []helpLine{
			{args: "DIRECTORY", doc: "say what your code is worth, part by part; also a class's"},
		},
	},
	{
		name:        "gradescope",
		synopsis:    "LAB [flags]",
		maxOperands: 1,
		define:      defineGradescope,
		complete:    completeAssignment,
		help: []helpLine{
			{args: "LAB [-o FILE.zip]", doc: "write an autograder for Gradescope"},
		},
	},
	{
		name:        "replay",
		synopsis:    "FILE [flags]",
		maxOperands: 1,
		define:      defineReplay,
		help: []helpLine{
			{
				args: "FILE [-o PAGE.html]",
				doc:  "run a shrunk failure again, or a playground's case or link",
			},
			{args: "FILE -debug", doc: "… in Delve, just before the failing event"},
		},
	},
	{
		name:        "view",
		synopsis:    "TRACE.jsonl [-o FILE] [flags]",
		maxOperands: 1,
		define:      defineView,
		help: []helpLine{
			{
				args: "TRACE.jsonl [-o FILE]",
				doc: "make a page to step through a recorded run; " +
					"or text,\na ShiViz log, Chrome trace events",
			},
		},
	},
	{
		name:        "diff",
		synopsis:    "A.jsonl B.jsonl [flags]",
		maxOperands: 2,
		define:      defineDiff,
		help: []helpLine{
			{args: "A.jsonl B.jsonl [flags]", doc: "find where two traces of one seed diverge"},
		},
	},
	{
		name:        "mutants",
		synopsis:    "[suite] [flags]",
		maxOperands: 1,
		define:      defineMutants,
		complete:    completeLab,
		help: []helpLine{
			{args: "[suite] [flags]", doc: "check that the suites find known bugs"},
			{
				args: "raft -generate",
				doc:  "make mechanical bugs in any code, and list those not found",
			},
		},
	},
	{
		name:         "torture",
		synopsis:     tortureSynopsis,
		maxOperands:  1,
		define:       defineTorture,
		wantsRawArgs: true,
		help: []helpLine{
			{
				args: "kv|shards|pow [-for D]",
				doc:  "run real processes under faults, and check what clients see",
			},
		},
	},
	{
		name:        "tour",
		synopsis:    "LAB [-o FILE] [-lang zh]",
		maxOperands: 1,
		define:      defineTour,
		complete:    completeLab,
		help: []helpLine{
			{args: "LAB [-o FILE]", doc: "make a page that explains a lab by recorded runs"},
		},
	},
	{
		name:        "play",
		synopsis:    "[LAB[/SCENE]] [flags]",
		maxOperands: 1,
		define:      definePlay,
		help: []helpLine{
			{
				args: "[LAB] [-code DIR]",
				doc:  "serve the playground: crash servers, drop messages, rewind",
			},
			{args: "LAB/SCENE", doc: "… at one of its scenes or challenges"},
		},
	},
	{
		name:     "site",
		synopsis: "-o DIR [flags]",
		define:   defineSite,
		help: []helpLine{
			{args: "-o DIR", doc: "write the assignments and the playground as a site"},
		},
	},
	{
		name:        "new",
		synopsis:    "LAB DIRECTORY [-from DIR] [-lang zh], or new -update [DIRECTORY]",
		maxOperands: 2,
		define:      defineNew,
		complete:    completeNewModule,
		help: []helpLine{
			{
				args: "LAB DIRECTORY",
				doc:  "begin a lab of your own: what its tests need, to be filled in",
			},
			{
				args: "LAB DIRECTORY -from DIR",
				doc:  "… on top of your earlier lab, instead of our solution",
			},
			{
				args: "protocol DIRECTORY",
				doc:  "begin a protocol of your own, with a test under faults",
			},
			{
				args: "service DIRECTORY",
				doc:  "begin a replicated service: a machine, its test and its command",
			},
		},
	},
	{
		name:        "handout",
		synopsis:    "LAB DIRECTORY [-lang zh]",
		maxOperands: 2,
		define:      defineHandout,
		complete:    completeAssignment,
		help: []helpLine{
			{
				args: "LAB DIRECTORY",
				doc:  "write a kit for students, without the solution of that lab",
			},
		},
	},
	{
		name:        "completion",
		synopsis:    "bash|zsh|fish",
		maxOperands: 1,
		define:      defineCompletion,
		complete:    completeShell,
		help: []helpLine{
			{args: "bash|zsh|fish", doc: "print the script that completes these in a shell"},
		},
	},
	{
		name:     "version",
		synopsis: "[-source]",
		define:   defineVersion,
		help: []helpLine{
			{doc: "print the version"},
		},
	},
}

// subcommandsByName returns the subcommands, keyed by name.
func subcommandsByName() map[string]*subcommand {
	byName := map[string]*subcommand{}
	for _, cmd := range subcommands {
		byName[cmd.name] = cmd
	}
	return byName
}
