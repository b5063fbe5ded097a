package cli

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/syllabus"
	"6.824/labrpc/labtest/textfile"
	"6.824/main/internal/suggest"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/grade/gradescope"
	"6.824/main/lab/internal/run/sandbox"
	"6.824/main/lab/internal/workspace/grader"
)

// A gradingPolicy holds the flags that determine how a submission is graded and what feedback it
// gets. "lab grade" and "lab gradescope" share these flags.
type gradingPolicy struct {
	grader.Settings
	onlyPart   string // the only part to grade, such as "2B"; "" grades all parts
	visibility string // when Gradescope shows the results to students
	hints      *hintFlags

	secretWasArgument bool // whether the secret itself was on the command line

	// The rubric is a YAML file that lists the parts of each lab, with their points and tests.
	rubricFile string // "" selects the built-in rubric
	rubricText []byte // set by loadRubric
}

// define defines the policy's flags. The default of -memory differs between the subcommands.
func (p *gradingPolicy) define(flags *flag.FlagSet, defaultMemoryMB int64) {
	flags.StringVar(&p.onlyPart, "part", "", "grade only this `PART`: 2B, say")
	flags.StringVar(&p.rubricFile, "parts", "", "read parts, points and tests from `FILE`")
	flags.IntVar(&p.Year, "year", 0, "use the tests of the course's `YEAR` "+
		"(default: the latest for Gradescope, else the code's own)")
	flags.IntVar(&p.Seeds, "seeds", 0, "run `N` seeds per test (default: as the parts say)")
	flags.StringVar(&p.Secret, "seed", "",
		"derive the seeds from `SECRET`, a long random text; - reads it from standard input "+
			"(default: seeds begin with 1)")
	flags.StringVar(&p.visibility, "visibility", "",
		"`WHEN` Gradescope shows the results: "+strings.Join(gradescope.Visibilities, ", "))
	flags.DurationVar(&p.CPULimit, "limit", 5*time.Minute,
		"stop a test whose processes have run for `TIME`")
	flags.Int64Var(&p.MemoryMB, "memory", defaultMemoryMB,
		"let a process allocate at most `N` MB; not with -race")
	p.hints = defineHintFlags(flags)
}

// validate checks the parsed flags, and loads the rubric.
func (p *gradingPolicy) validate(flags *flag.FlagSet) error {
	if err := requirePositive(flags, "seeds", "jobs", "memory"); err != nil {
		return err
	}
	if err := p.hints.validate(flags); err != nil {
		return err
	}
	if p.visibility != "" && !slices.Contains(gradescope.Visibilities, p.visibility) {
		err := suggest.Unknown("-visibility", p.visibility, gradescope.Visibilities)
		return fmt.Errorf("%s: %w", flags.Name(), err)
	}

	if err := p.loadSecret(); err != nil {
		return fmt.Errorf("%s: -seed: %w", flags.Name(), err)
	}
	// With an unset shell variable, -seed "$SECRET" would silently grade with the public seeds.
	if isFlagSet(flags, "seed") && p.Secret == "" {
		return fmt.Errorf("%s: -seed is empty", flags.Name())
	}
	if p.CPULimit <= 0 {
		return fmt.Errorf("%s: -limit must be positive", flags.Name())
	}
	if err := syllabus.CheckYear(p.Year); err != nil {
		return fmt.Errorf("%s: %w", flags.Name(), err)
	}

	if err := p.loadRubric(); err != nil {
		return fmt.Errorf("%s: %w", flags.Name(), err)
	}
	return nil
}

// loadSecret reads the secret from standard input if -seed is "-", and hides it from other
// processes.
func (p *gradingPolicy) loadSecret() error {
	if p.Secret == "" {
		return nil
	}
	p.secretWasArgument = p.Secret != "-"
	if !p.secretWasArgument {
		text, err := io.ReadAll(os.Stdin)
		if err != nil {
			return err
		}
		p.Secret = strings.TrimRight(string(text), "\n") // as the shell does for "$(cat FILE)"
	}
	return sandbox.HideSecret(&p.Secret)
}

// loadRubric parses the rubric into p.Scheme, and restricts it to the part that -part selects.
func (p *gradingPolicy) loadRubric() error {
	p.rubricText = grade.DefaultYAML
	if p.rubricFile != "" {
		text, err := textfile.ReadFile(p.rubricFile)
		if err != nil {
			return fmt.Errorf("-parts: %w", err)
		}
		p.rubricText = text
	}

	scheme, err := grade.Parse(p.rubricText)
	if err != nil {
		return fmt.Errorf("-parts %s: %w", p.rubricFile, err)
	}
	if err := scheme.CheckLabs(); err != nil {
		return fmt.Errorf("-parts %s: %w", p.rubricFile, err)
	}
	p.Scheme = scheme

	if p.onlyPart != "" {
		if err := p.Scheme.SelectPart(p.onlyPart, p.Lab, p.Year); err != nil {
			return err
		}
	}
	if len(p.Labs()) == 0 {
		return errors.New("-part and -parts leave no part of " + cmp.Or(p.Lab, "any lab"))
	}
	return nil
}
