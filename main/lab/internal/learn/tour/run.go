package tour

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"
	"time"

	"6.824/labrpc/labtest/shrink"
	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/view"
	"6.824/main/internal/screen"
)

// Run is a recorded run in a tour.
type Run struct {
	Recipe []byte // a case: see [shrink.Load]
	view.Part
	Most   int          // lines of the story
	Trace  *trace.Trace // nil until the tour is played
	Mutant string       // the mutant that must fail the case's check; "" for the reference
	Breaks bool         // the reference must fail that check: the run has one fault too many

	Suite, Package, Check string // of the case
}

// newRun parses the comment of a run: options in its first line, and a case below.
func newRun(comment string) (*Run, error) {
	options, recipe, _ := strings.Cut(comment, "\n")
	r := &Run{Recipe: []byte(recipe), Most: trace.Screenful,
		Mutant: mutantOf(recipe)}
	for _, option := range strings.Fields(options) {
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
			r.Most, err = strconv.Atoi(value)
		case "details":
			r.Details = true
		case "breaks":
			r.Breaks = true
		default:
			err = fmt.Errorf("unknown option; known: from, to, select, lines, details, breaks")
		}
		if err != nil {
			return nil, fmt.Errorf("run: %s: %w", option, err)
		}
	}
	c, err := shrink.Load(bytes.NewReader(r.Recipe))
	if err != nil {
		return nil, fmt.Errorf("run: %w", err)
	}
	r.Suite = c.Suite
	r.Package = c.Package
	r.Check = c.Check
	return r, nil
}

// mutantOf returns the patch file of the mutant that a case runs, "" if it runs the reference.
func mutantOf(recipe string) string {
	_, rest, _ := strings.Cut(recipe, "# mutant ")
	name, _, _ := strings.Cut(rest, "\n")
	return name
}

// take takes the recorded run, if it ended as the recipe says.
func (r *Run) take(t *trace.Trace) error {
	switch {
	case t.Footer == nil:
		return fmt.Errorf("the run did not end")
	case r.Breaks && t.Footer.Check != r.Check:
		return fmt.Errorf("the faults must break the check %q, not %q", r.Check, t.Footer.Check)
	case r.Mutant == "" && !r.Breaks && !t.Footer.OK:
		return fmt.Errorf("the run fails: %s: %s", t.Footer.Check, t.Footer.Text)
	case r.Mutant != "" && t.Footer.Check != r.Check:
		return fmt.Errorf("the mutant must fail the check %q, not %q", r.Check, t.Footer.Check)
	}
	r.Trace = t
	return nil
}

// story returns the text of the part to show.
func (r *Run) story() string {
	var b strings.Builder
	lines := r.Part.Story(r.Trace)
	for i := range lines {
		lines[i].Text = screen.Cut(lines[i].Text, 100)
	}
	trace.Tell(&b, lines, r.Most)
	if r.Details {
		indent := "\n" + strings.Repeat(" ", 23)
		for line := range strings.Lines(r.Trace.Footer.Text) {
			text := screen.Wrap(strings.TrimSpace(line), 76, "\n")
			b.WriteString(indent[1:] + strings.ReplaceAll(text, "\n", indent) + "\n")
		}
	}
	return b.String()
}
