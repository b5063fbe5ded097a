package report

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

const (
	Screenful   = 40 // rows of a short verdict, without hints
	MaxGists    = 2  // further groups of failures that get a few lines each
	leastReport = 16 // rows that the first failure gets in any case
	maxNamed    = 4  // scenarios that a list names
)

// printShort prints a failed run on one screen: the most telling failure in the rows that the
// other failures, the course's standing and the summary leave.
func (v *Verdict) printShort(out screen.Screen) {
	groups := v.groups()
	rest := func(out screen.Screen) {
		v.printOtherGroups(out, groups[min(1, len(groups)):])
		v.printCourse(out)
		v.printUntested(out)
		v.printChanges(out)
		fmt.Fprintln(out)
		for _, tip := range []string{v.others(out), v.Tip} {
			if tip != "" {
				fmt.Fprintln(out, out.Paint(screen.Faint, screen.Wrap(tip, Width, "\n")))
			}
		}
		fmt.Fprintln(out, v.summary(out))
	}
	if len(groups) > 0 {
		var others strings.Builder
		rest(plain(out, &others))
		f, also, above := groups[0][0], alike(out, groups[0], maxNamed), "\n"
		if len(groups) > 1 && breakOneRule(groups) {
			above += out.Say("One rule breaks in %d ways, which may have one cause:\n", len(groups))
		} else if len(groups) > 1 {
			above += out.Say("%d kinds of failure, in the order in which to fix them:\n",
				len(groups))
		}
		doubt := prose(out, contract.NoteField, f.Doubt).In(out.Words)
		taken := Rows(above + title(plain(out, nil), f) + "\n" + doubt + also + others.String())
		brief, _ := Brief(out, f.Failure, max(leastReport, Screenful-taken))
		fmt.Fprintf(out, "%s%s\n%s%s%s", above, title(out, f), brief, Notes(out, f.Failure), also)
	}
	rest(out)
}

// breakOneRule reports whether all groups have the same headline. Panics in different lines don't.
func breakOneRule(groups []runner.Group) bool {
	return !slices.ContainsFunc(groups, func(g runner.Group) bool {
		return g[0].Rule() != groups[0][0].Rule() || g[0].Crashed()
	})
}

// plain returns a screen like out, but without colour, that writes to w.
func plain(out screen.Screen, w io.Writer) screen.Screen {
	out.Writer, out.Colour = w, false
	return out
}

// Alone returns what a short verdict prints about a scenario if no other has failed, without the
// commands that repeat the failure.
func Alone(t *runner.Tally) string {
	out := screen.Plain(nil)
	if t.First == nil {
		return fmt.Sprintf("\n%s %s\n%s\n", fail(out), nameOf(t), t.Vacuous())
	}
	f, r := *t.First, *t.First.Report()
	r.More = slices.DeleteFunc(slices.Clone(r.More), func(x contract.Field) bool {
		return x.Label == contract.AgainField || x.Label == contract.WholeField
	})
	f.Stored, f.Command = &r, ""
	const others = 8 // rows: the title, the standing and the summary
	brief, _ := Brief(out, &f, Screenful-others)
	return "\n" + title(out, runner.FailedSeed{Tally: t, Failure: &f}) + "\n" + brief
}

// printOtherGroups prints the gist of a few groups, and names the scenarios of the others.
func (v *Verdict) printOtherGroups(out screen.Screen, groups []runner.Group) {
	if len(groups) > 0 {
		fmt.Fprintln(out)
	}
	told := min(MaxGists, len(groups))
	for _, g := range groups[:told] {
		line := title(out, g[0])
		if len(g) > 1 {
			line = out.Say("%s; %s alike", line, seedsIn(g[1:]))
		}
		fmt.Fprintf(out, "%s\n%s%s", line, Gist(out, g[0].Failure), Notes(out, g[0].Failure))
	}
	if untold := slices.Concat(groups[told:]...); len(untold) > 0 {
		var firsts runner.Group
		for _, g := range groups[told:] {
			firsts = append(firsts, g[0])
		}
		text := out.Say("%s of other kinds: %s", seedsIn(untold), named(firsts, maxNamed))
		fmt.Fprintln(out, fail(out), screen.Wrap(text, Width-len("FAIL "), "\n     "))
	}
	v.printVacuous(out)
}

// others returns a line about the scenarios that a short verdict leaves out, and about -v.
func (v *Verdict) others(out screen.Screen) string {
	// Each part that a scenario tests has a tally of it, and the worst one counts.
	const isOpen, isRed = 1, 2
	worst := map[testbin.Scenario]int{}
	for _, t := range v.Tallies {
		state := 0
		if t.Failed > 0 || t.Vacuous() != "" {
			state = isRed
		} else if !t.OK() || t.Done == t.Untried {
			state = isOpen
		}
		worst[t.Job.Scenario] = max(worst[t.Job.Scenario], state)
	}
	var count [isRed + 1]int
	for _, state := range worst {
		count[state]++
	}
	passed, open := count[0], count[isOpen]
	var facts []contract.Message
	add := func(n int, fact contract.Message) {
		if n > 0 {
			facts = append(facts, fact)
		}
	}
	add(passed, contract.Say("%s passed", number.Count(passed)))
	add(open, contract.Say("%s undecided", number.Count(open)))
	add(len(v.Skipped), contract.Say("%s skipped", number.Count(len(v.Skipped))))
	tip := contract.Say("-v prints all scenarios and whole reports.")
	if facts == nil {
		return tip.In(out.Words)
	}
	return out.Say("Other scenarios: %s. %s", contract.Join(", ", facts...), tip)
}
