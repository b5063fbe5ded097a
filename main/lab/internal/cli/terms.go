package cli

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/textfile"
	"6.824/main/internal/suggest"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/grade/gradescope"
	"6.824/main/lab/internal/workspace/grader"
)

// termFlags are the flags that lab grade and lab gradescope share.
type termFlags struct {
	grader.Terms
	part, parts string
	visibility  string
	text        []byte // of the parts
	hints       *hintFlags
}

func (t *termFlags) register(f *flag.FlagSet, memory int64) {
	f.StringVar(&t.part, "part", "", "grade only this `PART`: 2B, say")
	f.StringVar(&t.parts, "parts", "", "read parts, points and tests from `FILE`")
	f.IntVar(&t.Year, "year", 0, "use the tests of the course's `YEAR` "+
		"(default: the latest for Gradescope, else the code's own)")
	f.IntVar(&t.Seeds, "seeds", 0, "run `N` seeds per test (default: as the parts say)")
	f.StringVar(&t.Secret, "seed", "",
		"derive the seeds from `SECRET`, a long random text (default: seeds begin with 1)")
	f.StringVar(&t.visibility, "visibility", "", "`WHEN` Gradescope shows the results: "+
		strings.Join(gradescope.Visibilities, ", "))
	f.DurationVar(&t.Limit, "limit", 5*time.Minute,
		"stop a test whose processes have run for `TIME`")
	f.Int64Var(&t.Memory, "memory", memory,
		"let a process allocate at most `N` MB; not with -race")
	t.hints = newHintFlags(f)
}

// check checks the flags and reads the parts.
func (t *termFlags) check(f *flag.FlagSet) error {
	if err := cmp.Or(positive(f, "seeds", "jobs", "memory"), t.hints.check(f)); err != nil {
		return err
	}
	if t.visibility != "" && !slices.Contains(gradescope.Visibilities, t.visibility) {
		return fmt.Errorf("%s: %w", f.Name(),
			suggest.Unknown("-visibility", t.visibility, gradescope.Visibilities))
	}
	seeded := false
	f.Visit(func(given *flag.Flag) { seeded = seeded || given.Name == "seed" })
	if seeded && t.Secret == "" { // an unset variable of the shell, say
		return fmt.Errorf("%s: -seed is empty", f.Name())
	}
	if t.Limit <= 0 {
		return fmt.Errorf("%s: -limit must be positive", f.Name())
	}
	if err := cmp.Or(course.CheckYear(t.Year), t.readParts()); err != nil {
		return fmt.Errorf("%s: %w", f.Name(), err)
	}
	return nil
}

func (t *termFlags) readParts() (err error) {
	t.text = grade.Default
	if t.parts != "" {
		if t.text, err = textfile.ReadFile(t.parts); err != nil {
			return fmt.Errorf("-parts: %w", err)
		}
	}
	if t.Scheme, err = grade.Parse(t.text); err == nil {
		err = t.Scheme.CheckLabs()
	}
	if err != nil {
		return fmt.Errorf("-parts %s: %w", t.parts, err)
	}
	if t.part != "" {
		if err := t.Scheme.Only(t.part, t.Lab, t.Year); err != nil {
			return err
		}
	}
	if len(t.Labs()) == 0 {
		return errors.New("-part and -parts leave no part of " + cmp.Or(t.Lab, "any lab"))
	}
	return nil
}
