package tour

import (
	"bytes"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"6.824/labrpc/labtest/shrink"
	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/view"
	"6.824/main/internal/screen"
)

// A Run is a simulator run that a tour shows. Normally it runs the reference implementation and
// must pass all checks. If Mutant or Breaks is set, it must instead fail the check named by Check.
type Run struct {
	Recipe    []byte       // a case file that reproduces the run; see [shrink.Load]
	view.Part              // the time range to show
	MaxLines  int          // maximum length of the timeline
	Trace     *trace.Trace // the recording; nil until [Tour.Play] is called

	// Mutant is the patch file that adds a deliberate bug to the reference, or "" for none.
	Mutant string
	// MustFail is true if the run injects more faults than the protocol tolerates.
	MustFail bool

	// These fields are copied from the header of Recipe.
	Suite, Package, Check string
}

// parseRun parses the text between "<!-- run" and "-->". The first line has options, such as
// "from=300ms lines=12 details". The remaining lines are the recipe.
func parseRun(definition string) (*Run, error) {
	options, recipe, _ := strings.Cut(definition, "\n")
	run := &Run{Recipe: []byte(recipe), MaxLines: trace.Screenful, Mutant: mutantOf(recipe)}
	for option := range strings.FieldsSeq(options) {
		if err := run.setOption(option); err != nil {
			return nil, fmt.Errorf("run: %s: %w", option, err)
		}
	}

	testCase, err := shrink.Load(bytes.NewReader(run.Recipe))
	if err != nil {
		return nil, fmt.Errorf("run: %w", err)
	}
	run.Suite = testCase.Suite
	run.Package = testCase.Package
	run.Check = testCase.Check
	return run, nil
}

// setOption applies one option of the form "name" or "name=value".
func (r *Run) setOption(option string) error {
	name, value, _ := strings.Cut(option, "=")
	var err error
	switch name {
	case "from":
		r.From, err = time.ParseDuration(value)
	case "to":
		r.To, err = time.ParseDuration(value)
	case "select":
		r.Select, err = time.ParseDuration(value)
	case "lines":
		r.MaxLines, err = strconv.Atoi(value)
	case "details":
		r.Details = true
	case "breaks":
		r.MustFail = true
	default:
		err = errors.New("unknown option; known: from, to, select, lines, details, breaks")
	}
	return err
}

// mutantOf returns the file name in a recipe's line "# mutant FILE", or "" without such a line.
func mutantOf(recipe string) string {
	_, rest, _ := strings.Cut(recipe, "# mutant ")
	name, _, _ := strings.Cut(rest, "\n")
	return name
}

// execute runs the recipe by calling record. If the outcome is as expected, it sets r.Trace.
func (r *Run) execute(record func(recipe []byte) (*trace.Trace, error)) error {
	recording, err := record(r.Recipe)
	if err != nil {
		return err
	}

	outcome := recording.Footer
	mustPass := r.Mutant == "" && !r.MustFail
	switch {
	case outcome == nil:
		return errors.New("the run did not end")
	case mustPass && !outcome.OK:
		return fmt.Errorf("the run fails: %s: %s", outcome.Check, outcome.Text)
	case r.MustFail && outcome.Check != r.Check:
		return fmt.Errorf("the faults must break the check %q, not %q", r.Check, outcome.Check)
	case r.Mutant != "" && outcome.Check != r.Check:
		return fmt.Errorf("the mutant must fail the check %q, not %q", r.Check, outcome.Check)
	}
	r.Trace = recording
	return nil
}

// timeline formats the events in the run's time range, one per line. If r.Details is set, the
// message of the failed check follows.
func (r *Run) timeline() string {
	const (
		maxEventWidth = 100
		detailsIndent = 23 // skips the columns for the time and the node
		detailsWidth  = 76
	)

	events := r.Part.Story(r.Trace)
	for i := range events {
		events[i].Text = screen.Truncate(events[i].Text, maxEventWidth)
	}
	var out strings.Builder
	trace.Tell(&out, events, r.MaxLines)

	if r.Details {
		indent := strings.Repeat(" ", detailsIndent)
		for line := range strings.Lines(r.Trace.Footer.Text) {
			wrapped := screen.Wrap(strings.TrimSpace(line), detailsWidth, "\n")
			out.WriteString(indent + strings.ReplaceAll(wrapped, "\n", "\n"+indent) + "\n")
		}
	}
	return out.String()
}
