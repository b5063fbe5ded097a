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

// A Run is a simulator run shown in a tour. Normally it runs the reference implementation and must
// pass all checks. If Mutant or ExceedsFaultTolerance is set, it must instead fail the check named
// by Check.
type Run struct {
	Recipe    []byte       // the test, seed and faults, in the format of [shrink.Load]
	view.Part              // the time range to show, and other display options
	MaxLines  int          // maximum number of lines in the timeline
	Trace     *trace.Trace // the recording; nil until [Tour.RecordRuns] is called

	// Mutant is the patch file that adds a deliberate bug to the implementation, or "" for none.
	Mutant string
	// ExceedsFaultTolerance is true if the run injects more faults than the protocol tolerates.
	ExceedsFaultTolerance bool

	// These fields are copied from the header of Recipe.
	Suite   string // name of the test suite
	Package string // the Go package under test
	Check   string // name of the check that is expected to fail, if any
}

// parseRun parses a run's definition in TOUR.md, which is the text between "<!-- run" and "-->".
// The first line has options, such as "from=300ms lines=12 details". The remaining lines are the
// recipe.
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

// setOption applies one option of the form "name" or "name=value":
//
//	from=TIME, to=TIME  the range of virtual time to show
//	select=TIME         the time of the event that is selected initially
//	lines=N             the maximum number of lines in the timeline
//	details             also show the message of the failed check
//	breaks              the run injects more faults than the protocol tolerates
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
		r.ExceedsFaultTolerance = true
	default:
		err = errors.New("unknown option; known: from, to, select, lines, details, breaks")
	}
	return err
}

// mutantOf returns FILE from a recipe's line "# mutant FILE", or "" if there is no such line.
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
	mustPass := r.Mutant == "" && !r.ExceedsFaultTolerance
	switch {
	case outcome == nil:
		return errors.New("the run did not end")
	case mustPass && !outcome.OK:
		return fmt.Errorf("the run fails: %s: %s", outcome.Check, outcome.Text)
	case r.ExceedsFaultTolerance && outcome.Check != r.Check:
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
		maxEventWidth = 120
		detailsIndent = 20 // skips the columns for the time and the node
		detailsWidth  = 76
	)

	events := r.Part.Story(r.Trace)
	for i := range events {
		events[i].Text = screen.Truncate(events[i].Text, maxEventWidth)
	}
	var out strings.Builder
	for _, line := range trace.Lines(events, r.MaxLines) {
		fmt.Fprintln(&out, line.Message)
	}

	if r.Details {
		indent := strings.Repeat(" ", detailsIndent)
		for line := range strings.Lines(r.Trace.Footer.Text) {
			wrapped := screen.Wrap(strings.TrimSpace(line), detailsWidth, "\n")
			out.WriteString(indent + strings.ReplaceAll(wrapped, "\n", "\n"+indent) + "\n")
		}
	}
	return out.String()
}
