package report

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/runner"
)

const (
	Screenful = 40 // rows of a report that stands alone, without hints
	briefRows = 16 // of one below a list of causes, unless its essential fields take more
)

// printShort prints a failed run on one screen: the standing, every cause in a line, and the first
// one's report.
func (v *Verdict) printShort(out screen.Screen) {
	if v.Labs != nil && !v.guided {
		fmt.Fprintln(out)
		v.printParts(out)
	}
	v.printCourse(out)
	if groups := v.groups(); len(groups) > 0 {
		f := groups[0][0]
		if len(groups) > 1 || len(groups[0]) > 1 || f.Symptom().Then != "" {
			printCauses(out, groups)
		}
		brief, _ := Brief(out, f.Failure, briefRows)
		fmt.Fprintf(out, "\n%s\n%s%s", title(out, f), brief, Notes(out, f.Failure))
	}
	v.printVacuous(out)
	v.printUntested(out)
	v.printUnchecked(out)
	v.printChanges(out)
	fmt.Fprintln(out)
	if v.details != "" {
		fmt.Fprintln(out, out.Say("Every cause in full: %s", v.details))
	}
	for _, tip := range []string{v.others(out), v.Tip} {
		if tip != "" {
			fmt.Fprintln(out, out.Paint(screen.Faint, screen.Wrap(tip, Width, "\n")))
		}
	}
	fmt.Fprintln(out, v.summary(out))
}

// printCauses prints a line for each group, and one below it for each further rule that it breaks.
func printCauses(out screen.Screen, groups []runner.Group) {
	heading := out.Say("%d causes, in the order in which to fix them:", len(groups))
	if len(groups) == 1 {
		heading = out.Say("1 cause:")
	}
	fmt.Fprintf(out, "\n%s\n", heading)
	var rows [][3]string
	widest := 0
	for i, g := range groups {
		number := fmt.Sprint(i + 1)
		place := g[0].Place
		for _, part := range g.ByRule() {
			what := out.Say("%s (%s)", headline(out, part[0].Failure), seedsIn(part))
			rows, widest = append(rows, [3]string{number, what, place}),
				max(widest, screen.Columns(what))
			number, place = "", ""
		}
		for _, f := range g.Sequels(groups) {
			place = ""
			if f.Report().Then != nil { // shrinking may have replaced the report
				place = runner.PlaceOf(f.Report().Then)
			}
			what := out.Say("later in a run, this check fails: %s", out.Words.Of(f.Symptom().Then))
			rows, widest = append(rows, [3]string{"", what, place}),
				max(widest, screen.Columns(what))
		}
	}
	for _, row := range rows {
		const margins = len("  1  " + "  ")
		gap := min(widest, Width-margins-screen.Columns(row[2])) - screen.Columns(row[1])
		line := fmt.Sprintf("%3s  %s%*s  %s", row[0], row[1], max(0, gap), "", row[2])
		fmt.Fprintln(out, strings.TrimRight(line, " "))
	}
}

// SaveDetails writes the whole reports into a file beside the traces in dir, if the verdict is
// short. The verdict then names that file.
func (v *Verdict) SaveDetails(out screen.Screen, dir string) {
	if !v.Short {
		return
	}
	var text bytes.Buffer
	out.Writer, out.Colour = &text, false
	v.printWhole(out)
	file := filepath.Join(dir, "report.txt")
	if text.Len() > 0 && os.WriteFile(file, text.Bytes(), 0o644) == nil { // or there is still -v
		v.details = file
	}
}

// Alone returns the report of a scenario on one screen, without the commands that repeat the
// failure.
func Alone(t *runner.Tally) string {
	out := screen.Plain(nil)
	if t.First == nil {
		return fmt.Sprintf("\n%s %s\n%s\n", fail(out), nameOf(t), t.Vacuous())
	}
	f := *t.First
	r := *t.First.Report()
	r.More = slices.DeleteFunc(slices.Clone(r.More), func(x contract.Field) bool {
		return x.Label == contract.AgainField || x.Label == contract.WholeField
	})
	f.Stored, f.Command = &r, ""
	brief, _ := Brief(out, &f, Screenful)
	return "\n" + title(out, runner.FailedSeed{Tally: t, Failure: &f}) + "\n" + brief
}

// others returns a line about the scenarios that a short verdict leaves out, and about -v.
func (v *Verdict) others(out screen.Screen) string {
	passed, open, _ := v.scenarios()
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
