package report

import (
	"fmt"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/lastrun"
)

// Changes compare a run with the earlier ones on the same code. Each list has the headlines of
// rules.
type Changes struct {
	Fixed []string // they hold in their saved cases, and in enough seeds
	Gone  []string // they no longer break, but a scenario in which they did fails in another way
	Still []string // they break again in the same scenario
	New   []string // they break in a seed that has run before without breaking them

	Doubts   []Doubt
	Relapses []Relapse // they make the verdict a failure
}

// A Doubt is a rule that holds now, but in too few runs to call it fixed.
type Doubt struct {
	Headline string
	Seeds    int // that pass now
	Before   lastrun.Sighting
}

// A Relapse is a rule that holds in the run's seeds, but breaks in a saved case or a further seed.
type Relapse struct {
	Headline, Again string
	Case            bool // not a seed
}

// printChanges prints a line for each list of changes.
func (v *Verdict) printChanges(out screen.Screen) {
	c := v.Changes
	line := func(style screen.Style, heading string, rules []string) {
		if rules != nil {
			indent := screen.Columns(heading) + 1
			fmt.Fprintln(out, out.Paint(style, heading),
				screen.Wrap(strings.Join(rules, "; "), Width-indent,
					"\n"+strings.Repeat(" ", indent)))
		}
	}
	line(screen.Good, out.Say("fixed since the last run:"), c.Fixed)
	for _, d := range c.Doubts {
		before := out.Say("%d of %s", d.Before.Failed, number.Count(d.Before.Of))
		if int64(d.Before.Of) < d.Before.Seed { // the seed was picked, so the counts say nothing
			before = out.Say("seed %d", d.Before.Seed)
		}
		fmt.Fprintln(out, out.Say("not seen in %s; before, it showed in %s:", number.Seeds(d.Seeds),
			before), d.Headline)
	}
	line(screen.Good, out.Say("no longer seen:"), c.Gone)
	line(screen.Bad, out.Say("new since the last run:"), c.New)
	line("", out.Say("still red:"), c.Still)
	for _, r := range c.Relapses {
		line(screen.Bad, out.Say("red on a closer look:"), []string{r.Headline})
		fmt.Fprint(out, out.Command(contract.AgainField, r.Again))
		if r.Case {
			fmt.Fprintln(out, out.Say("If you have changed the test, so that this case is no "+
				"longer fair, delete its file."))
		}
	}
}
