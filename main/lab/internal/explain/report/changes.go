package report

import (
	"fmt"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/lastrun"
)

// Changes describes how a run differs from earlier runs of the same project. Each check is
// identified by its headline, a short description of its failure.
type Changes struct {
	// Fixed lists the checks that failed before, and now pass both their saved failing cases and
	// enough seeds.
	Fixed []string
	// Masked lists the checks that no longer fail, but whose scenario now fails in another way.
	Masked []string
	// StillFailing lists the checks that fail again in the same scenario.
	StillFailing []string
	// NewlyFailing lists the checks that now fail on a seed that passed before.
	NewlyFailing []string

	UnconfirmedFixes []UnconfirmedFix
	Relapses         []Relapse
}

// An UnconfirmedFix is a check that failed before and passes now, but in too few seeds to count as
// fixed.
type UnconfirmedFix struct {
	Headline      string
	PassedSeeds   int                    // number of seeds that pass now
	PreviousStats lastrun.ViolationStats // how often the check failed before
}

// A Relapse is a check that passed all seeds of the run, but failed again when lab replayed a
// saved failing case or tried additional seeds. A relapse makes the whole run fail.
type Relapse struct {
	Headline     string
	ReproCommand string // shell command that reproduces the failure
	InSavedCase  bool   // whether a saved case failed, rather than an additional seed
}

// printChanges prints what has changed since the last run, beginning with the improvements.
func (v *Verdict) printChanges(out screen.Screen) {
	changes := v.Changes
	printHeadlines(out, screen.Good, out.Say("fixed since the last run:"), changes.Fixed)
	for _, fix := range changes.UnconfirmedFixes {
		fix.print(out)
	}
	printHeadlines(out, screen.Good, out.Say("no longer seen:"), changes.Masked)
	printHeadlines(out, screen.Bad, out.Say("new since the last run:"), changes.NewlyFailing)
	if !v.isOneScreen() { // The screen has just listed these failures.
		printHeadlines(out, "", out.Say("still red:"), changes.StillFailing)
	}
	for _, relapse := range changes.Relapses {
		relapse.print(out)
	}
}

// print prints how many seeds pass now, and how often the check failed before.
func (fix UnconfirmedFix) print(out screen.Screen) {
	before := out.Say("%d of %s", fix.PreviousStats.Failed, number.Count(fix.PreviousStats.Total))

	// If the failing seed's number exceeds the number of seeds that ran, the user chose that seed.
	// A failure rate would then be meaningless, so print the seed instead.
	if int64(fix.PreviousStats.Total) < fix.PreviousStats.Seed {
		before = out.Say("seed %d", fix.PreviousStats.Seed)
	}
	heading := out.Say("not seen in %s; before, it showed in %s:", number.Seeds(fix.PassedSeeds),
		before)
	fmt.Fprintln(out, heading, fix.Headline)
}

// print prints the relapse and the command that reproduces it.
func (r Relapse) print(out screen.Screen) {
	printHeadlines(out, screen.Bad, out.Say("red on a closer look:"), []string{r.Headline})
	fmt.Fprint(out, out.Command(contract.AgainField, r.ReproCommand))
	if r.InSavedCase {
		fmt.Fprintln(out, out.Say("If you have changed the test, so that this case is no "+
			"longer fair, delete its file."))
	}
}

// printHeadlines prints a heading with the headlines to its right, unless headlines is nil.
func printHeadlines(out screen.Screen, style screen.Style, heading string, headlines []string) {
	if headlines == nil {
		return
	}
	indent := screen.Columns(heading) + 1
	newline := "\n" + strings.Repeat(" ", indent)
	list := screen.Wrap(strings.Join(headlines, "; "), WidthOf(out)-indent, newline)
	fmt.Fprintln(out, out.Paint(style, heading), list)
}
