package cli

import (
	"fmt"
	"slices"
	"strings"

	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/runner"
)

const (
	screenful   = 40 // rows of a short verdict, without hints
	leastReport = 16 // those of them that the first failure gets in any case
	maxGists    = 2  // further causes that get three lines each
	maxNamed    = 4  // scenarios that a list names
)

// printShort prints a failed run on one screen: the most telling failure in the rows that the
// other causes, the course's standing and the summary leave.
func (v *verdict) printShort(out screen.Screen) {
	groups := runner.Groups(v.tallies)
	rest := func(out screen.Screen) {
		v.printOtherCauses(out, groups[min(1, len(groups)):])
		printCourse(out, v.tallies, v.own, v.notes)
		v.printUntested(out)
		fmt.Fprintln(out)
		for _, tip := range []string{v.others(), v.tip} {
			if tip != "" {
				fmt.Fprintln(out, out.Paint(screen.Faint, screen.Wrap(tip, runner.Width, "\n")))
			}
		}
		fmt.Fprintln(out, v.summary(out))
	}
	if len(groups) > 0 {
		t := groups[0][0]
		var others strings.Builder
		below := doubtOf(t.First) + alike(groups[0], maxNamed)
		rest(screen.Plain(&others))
		const above = 2 // a blank line and the title
		report, _ := t.First.Brief(max(leastReport,
			screenful-above-runner.Rows(below+others.String())))
		fmt.Fprintf(out, "\n%s\n%s%s%s", title(out, t), report, t.First.Hint, below)
	}
	rest(out)
}

// printOtherCauses prints the gist of a few failures, and names the scenarios of the others.
func (v *verdict) printOtherCauses(out screen.Screen, groups []runner.Group) {
	if len(groups) > 0 {
		fmt.Fprintln(out)
	}
	told := min(maxGists, len(groups))
	for _, g := range groups[:told] {
		more := ""
		if len(g) > 1 {
			more = "; " + number.Count(len(g)-1) + " more alike"
		}
		f := g[0].First
		fmt.Fprintf(out, "%s%s\n%s%s", title(out, g[0]), more, f.Gist(), doubtOf(f))
	}
	if untold := slices.Concat(groups[told:]...); len(untold) > 0 {
		text := fmt.Sprintf("%s, for %s: %s", number.Plural(len(untold), "more scenario"),
			number.Plural(len(groups)-told, "other cause"), firstSeeds(untold, maxNamed))
		fmt.Fprintln(out, out.Paint(screen.Bad, "FAIL"),
			screen.Wrap(text, runner.Width-len("FAIL "), "\n     "))
	}
	v.printVacuous(out)
}

// others returns a line about the scenarios that a short verdict leaves out, and about -v.
func (v *verdict) others() string {
	passed, open := 0, 0
	for _, t := range v.tallies {
		switch {
		case t.OK() && t.Done > t.Untried:
			passed++
		case t.Failed == 0 && t.Vacuous() == "":
			open++
		}
	}
	var facts []string
	for i, n := range []int{passed, open, len(v.skipped)} {
		if n > 0 {
			facts = append(facts, number.Count(n)+[]string{" passed", " undecided", " skipped"}[i])
		}
	}
	const tip = "-v prints all scenarios and whole reports."
	if facts == nil {
		return tip
	}
	return "Other scenarios: " + strings.Join(facts, ", ") + ". " + tip
}
