package cli

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"time"

	"6.824/labrpc/labtest/syllabus"
	"6.824/main/internal/charset"
	"6.824/main/internal/goenv"
	"6.824/main/internal/suggest"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/grade/handin"
	"6.824/main/lab/internal/workspace"
)

// gradeMemoryMB is the default memory limit of a test process in "lab grade".
const gradeMemoryMB = 2048

// gradeOptions holds the command line of "lab grade". [gradeOptions.define] describes each flag.
type gradeOptions struct {
	// What to grade. Exactly one of codePath and classPath is set after parseOperands.
	codePath  string // a single submission
	classPath string // a directory or an archive with many submissions
	shardSpec string // the portion of the class to grade, such as "2/4"

	archiveEncoding charset.Encoding

	// How to grade it.
	policy       gradingPolicy
	jobs         int
	containment  containmentFlag
	shrinkBudget time.Duration // time limit for minimizing one failing run
	deadline     time.Duration // time limit for the whole command; 0 means none

	// Where to write the results.
	exporter       gradeExporter
	feedbackDir    string // receives a report for each student
	resultFile     string // stores a class's grades, for resuming and merging
	gradescopeFile string
}

// define defines the flags of "lab grade".
func (o *gradeOptions) define(flags *flag.FlagSet) {
	flags.StringVar(&o.codePath, "code", "",
		"grade the folder or archive `DIR`; nothing in it is changed")
	flags.StringVar(&o.classPath, "class", "",
		"grade each submission in `DIR`, which may be an export of Canvas or Moodle, or a .zip")
	flags.StringVar(&o.shardSpec, "shard", "",
		"with -class, grade only share `I/N` of the submissions; env: see lab run")
	flags.Var(&o.archiveEncoding, "archive-encoding",
		"file names in archives are not UTF-8, but in the encoding `NAME`, such as gbk or cp850")

	o.policy.define(flags, gradeMemoryMB)
	flags.BoolVar(&o.policy.Race, "race", goenv.Read().Race(), "enable the race detector")
	flags.IntVar(&o.jobs, "jobs", defaultJobs(), "run `N` processes at a time, on one core each")
	flags.Var(&o.containment, "contain",
		"run the tests in bubblewrap; -contain=user: as other users, for root in a container; "+
			"-contain=false: with your rights (default: true, except for one folder without -seed)")
	flags.DurationVar(&o.shrinkBudget, "budget", 30*time.Second,
		"spend at most this wall time on shrinking a failure, one per part; 0 shrinks none")
	flags.DurationVar(&o.deadline, "deadline", 0,
		"with -gradescope, stop after `TIME`; tests that have not ended earn nothing")

	o.exporter.define(flags)
	flags.StringVar(&o.feedbackDir, "o", "",
		"write reports, shrunk failures and their pages to `DIR`")
	flags.StringVar(&o.resultFile, "result", "",
		"with -class, keep the reports in `FILE`; a second start grades only what has changed")
	flags.StringVar(&o.gradescopeFile, "gradescope", "",
		"write Gradescope's results.json to `FILE`; see lab gradescope")
}

func (o *gradeOptions) gradesClass() bool { return o.classPath != "" }

func (o *gradeOptions) forGradescope() bool { return o.gradescopeFile != "" }

// parseOperands interprets the operands "[LAB] [DIR]". If neither an operand nor a flag names the
// code to grade, it selects the code in the working directory.
func (o *gradeOptions) parseOperands(args []string) error {
	knownLabs := grade.Labs()
	if lab := syllabus.Normalize(optionalOperand(args)); slices.Contains(knownLabs, lab) {
		o.policy.Lab = lab
		args = args[1:]
	}

	paths := slices.Concat(args, []string{o.codePath, o.classPath})
	paths = slices.DeleteFunc(paths, func(path string) bool { return path == "" })
	if len(paths) == 0 {
		return o.selectWorkingDirectory()
	}
	if len(paths) > 1 {
		return fmt.Errorf("%s: there is already a directory to grade; known labs: %v",
			paths[0], knownLabs)
	}
	if o.gradesClass() {
		return nil
	}

	o.codePath = paths[0]
	info, err := os.Stat(o.codePath)
	if err == nil && (info.IsDir() || handin.IsArchive(o.codePath)) {
		return nil
	}
	if len(args) > 0 {
		// The operand may be the misspelled name of a lab.
		return suggest.Unknown("lab or directory", o.codePath, knownLabs)
	}
	return fmt.Errorf("no directory %s", o.codePath)
}

// selectWorkingDirectory selects the repository or module that contains the working directory.
// Unless the user has named a lab or a part, the directory also determines the lab.
func (o *gradeOptions) selectWorkingDirectory() error {
	const advice = "which code? lab grade ./mine, or lab grade raft -code ~/6.824/src"

	var subject workspace.Subject
	if err := subject.Find(); err != nil {
		// Keep only the cause, because the advice in Find's error is for other subcommands.
		if cause := errors.Unwrap(err); cause != nil {
			err = cause
		}
		return fmt.Errorf("%w; %s", err, advice)
	}
	if !subject.MayBeUserCode() {
		return errors.New(advice)
	}

	o.codePath = subject.Project.Root
	if o.policy.Lab == "" && o.policy.onlyPart == "" {
		o.policy.Lab = syllabus.Base(subject.Arg)
	}
	return nil
}

// validate returns an error if a flag has a bad value, or lacks a flag that it depends on.
func (o *gradeOptions) validate() error {
	if o.shrinkBudget < 0 || o.deadline < 0 {
		return errors.New("-budget and -deadline must not be negative")
	}
	if err := o.validateClassFlags(); err != nil {
		return err
	}
	return o.validateGradescopeFlags()
}

// validateClassFlags checks the flags that depend on -class.
func (o *gradeOptions) validateClassFlags() error {
	hasRoster := o.exporter.rosterFile != ""
	isSharded := o.shardSpec != ""
	switch {
	case !o.gradesClass() && (isSharded || o.resultFile != ""):
		return errors.New("-shard and -result need -class")
	case !o.gradesClass() && hasRoster:
		return errors.New("-roster needs -class")
	case hasRoster && isSharded:
		return errors.New("-roster does not go with -shard: give it to lab merge")
	}
	return nil
}

// validateGradescopeFlags checks -gradescope, and the flags that depend on it.
func (o *gradeOptions) validateGradescopeFlags() error {
	switch {
	case o.forGradescope() && (o.gradesClass() || o.policy.Lab == ""):
		return errors.New("-gradescope needs one lab and one submission")
	case !o.forGradescope() && o.policy.visibility != "":
		return errors.New("-visibility needs -gradescope")
	case !o.forGradescope() && o.deadline > 0:
		return errors.New("-deadline needs -gradescope")
	}
	return nil
}
