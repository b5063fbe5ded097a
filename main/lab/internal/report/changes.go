package report

import (
	"fmt"
	"strings"

	"6.824/main/internal/screen"
)

// Changes compare a run with the earlier ones on the same code. Each list has the headlines of
// rules.
type Changes struct {
	Fixed []string // the scenarios in which they broke pass now
	Gone  []string // they no longer break, but a scenario in which they did fails in another way
	Still []string // they break again in the same scenario
	New   []string // they break in a seed that has run before without breaking them
}

// printChanges prints a line for each list of changes.
func (v *Verdict) printChanges(out screen.Screen) {
	c := v.Changes
	line := func(style screen.Style, heading string, rules []string) {
		if rules != nil {
			room := Width - screen.Columns(heading) - 1
			fmt.Fprintln(out, out.Paint(style, heading),
				screen.Cut(strings.Join(rules, "; "), room))
		}
	}
	line(screen.Good, out.Say("fixed since the last run:"), c.Fixed)
	line(screen.Good, out.Say("no longer seen:"), c.Gone)
	line(screen.Bad, out.Say("new since the last run:"), c.New)
	line("", out.Say("still red:"), c.Still)
}
