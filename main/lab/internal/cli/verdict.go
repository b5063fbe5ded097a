package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/internal/table"
	"6.824/main/lab/internal/runner"
	"6.824/main/lab/internal/testbin"
)

// maxReports is the number of failures that are printed in full, unless the verdict is short.
const maxReports = 3

// racesUnseen follows a run of a user's code that has passed without the race detector.
const racesUnseen = "Data races were not looked for: -race finds them."

// verdict is the result of a run.
type verdict struct {
	tallies     []*runner.Tally
	skipped     []string
	gaps        []string      // see workspace.Gaps
	broken      []string      // labs that are begun, but do not build
	took        time.Duration // 0 if the seeds did not run in one session
	interrupted bool
	stopped     bool // by -failfast, with seeds left
	hung        bool // seeds are left, since others have hung for too long
	partial     bool // shares are missing
	race        bool
	users       bool     // the code is not one of our references
	short       bool     // failures get one screen: see printShort
	tip         string   // printed below failures
	notes       []string // on the code; see printCourse
	own         opinions
	processes   processVerdict
}

func (v *verdict) failed() bool {
	return slices.ContainsFunc(v.tallies, func(t *runner.Tally) bool {
		return t.Failed > 0 || t.Vacuous() != ""
	})
}

// incomplete returns what the run has left out of the course, nil if nothing.
func (v *verdict) incomplete() []string {
	if text := reduced(v.tallies); text != "" {
		return append(slices.Clone(v.gaps), text)
	}
	return v.gaps
}

// err returns the error that sets the exit status.
func (v *verdict) err() error {
	switch {
	case v.failed() || v.processes == processesFail:
		return errFailed
	case v.interrupted:
		return errInterrupted
	case v.broken != nil:
		return fmt.Errorf("not tested, since the code does not build: %s",
			strings.Join(v.broken, ", "))
	case v.untried() > 0 && !slices.ContainsFunc(v.tallies,
		func(t *runner.Tally) bool { return t.Done > t.Untried }):
		return errors.New("no seed could be tried")
	}
	return nil
}

// print prints a row per scenario, a failure per cause (the most telling ones in full, the others
// in a few lines), and a summary.
func (v *verdict) print(out screen.Screen) {
	if v.failed() && v.short {
		v.printShort(out)
		return
	}
	if v.failed() {
		fmt.Fprintln(out) // separates the table from the headlines
	}
	n := len(v.notRun())
	if n < len(v.tallies) {
		v.table().Print(out)
	}
	if n > 0 {
		fmt.Fprintln(out, out.Paint(screen.Faint, number.Plural(n, "scenario")+" did not run"))
	}
	if seeds := v.untried(); seeds > 0 {
		fmt.Fprintln(out, out.Paint(screen.Faint, number.Plural(seeds, "seed")+
			" could not be tried: too little happened with this implementation to test anything"))
		for _, s := range byReason(v.notTried()) {
			fmt.Fprintln(out, out.Paint(screen.Faint, "not tried "+s))
		}
	}
	unable, _ := splitSkipped(v.skipped)
	for _, s := range byReason(unable) {
		fmt.Fprintln(out, out.Paint(screen.Faint, "skipped "+s))
	}
	v.printUntested(out)
	for _, what := range v.unchecked() {
		fmt.Fprintln(out, out.Paint(screen.Faint, "not checked: "+what))
	}
	for i, g := range runner.Groups(v.tallies) {
		f := g[0].First
		if i <= maxReports {
			fmt.Fprintln(out)
		}
		fmt.Fprintln(out, title(out, g[0]))
		if i < maxReports {
			fmt.Fprintf(out, "%s\n%s", strings.TrimSpace(f.Text), f.Hint)
		}
		if i >= maxReports || !strings.Contains(f.Text, "\n  again ") {
			fmt.Fprintf(out, "  again   %s\n", f.Command)
		}
		fmt.Fprint(out, doubtOf(f), alike(g, len(g)))
	}
	v.printVacuous(out)
	if v.failed() && v.tip != "" {
		fmt.Fprintf(out, "\n%s\n", out.Paint(screen.Faint, v.tip))
	}
	printCourse(out, v.tallies, v.own, v.notes)
	if v.users && !v.race && v.err() == nil {
		fmt.Fprintln(out, racesUnseen)
	}
	fmt.Fprintf(out, "\n%s\n", v.summary(out))
}

// splitSkipped returns the entries of scenarios that can't run, and the names of those that no
// test runs.
func splitSkipped(skipped []string) (unable, untested []string) {
	for _, s := range skipped {
		if name, ok := strings.CutSuffix(s, ": "+testbin.NoTest); ok {
			untested = append(untested, name)
		} else {
			unable = append(unable, s)
		}
	}
	return unable, untested
}

// printUntested names all scenarios that no test runs, however many they are.
func (v *verdict) printUntested(out screen.Screen) {
	if _, names := splitSkipped(v.skipped); names != nil {
		fmt.Fprintln(out, screen.Wrap(notRunText(names), runner.Width, "\n  "))
	}
}

func notRunText(untested []string) string {
	return "not run, since " + testbin.NoTest + ": " + strings.Join(untested, " ")
}

// title returns the line above the first failure of a scenario.
func title(out screen.Screen, t *runner.Tally) string {
	return fmt.Sprintf("%s %s: %s of %s failed, the first is %d", out.Paint(screen.Bad, "FAIL"),
		nameOf(t), number.Count(t.Failed), number.Plural(t.Done, "seed"), t.First.Seed)
}

// doubtOf returns the lines that say why a failure may not come back, "" if it does.
func doubtOf(f *runner.Failure) string {
	if f.Doubt == "" {
		return ""
	}
	return wrappedField("note", f.Doubt)
}

// wrappedField returns the lines of a field that lab adds to a report.
func wrappedField(label, text string) string {
	return "  " + screen.Wrap(padded(label)+text, 96, "\n          ") + "\n"
}

// padded returns the label of a field with the spaces that follow it.
func padded(label string) string {
	return label + strings.Repeat(" ", max(1, 8-screen.Columns(label)))
}

// printVacuous prints the scenarios that have tested too little.
func (v *verdict) printVacuous(out screen.Screen) {
	for _, t := range v.tallies {
		if reason := t.Vacuous(); reason != "" {
			fmt.Fprintf(out, "\n%s %s\n%s\n", out.Paint(screen.Bad, "FAIL"), nameOf(t), reason)
		}
	}
}

// untried returns the number of seeds in which too little happened to test anything.
func (v *verdict) untried() (seeds int) {
	for _, t := range v.tallies {
		seeds += t.Untried
	}
	return seeds
}

// blindSpots are the rules that some code gives nothing to go by. Each has a counter for the times
// that it could not tell, and one for those that it could. Correct code has both.
var blindSpots = []struct{ blind, checked, text string }{
	{"one owner: can't tell", "owners checked",
		"that a shard has one owner, since no answer showed its group and configuration"},
	{"leftovers: can't tell", "leftovers looked for",
		"that old shards are deleted, since the store deletes none or compresses values"},
}

// unchecked returns the parts of the code that some rules could not read, and the rules that could
// never decide.
func (v *verdict) unchecked() (all []string) {
	times := map[string]int64{}
	for _, t := range v.tallies {
		for counter, n := range t.Happened {
			times[counter] += n
			if part, ok := strings.CutPrefix(counter, contract.Unread); ok {
				all = append(all, "the rules can't read "+part)
			}
		}
	}
	for _, rule := range blindSpots {
		if times[rule.blind] > 0 && times[rule.checked] == 0 {
			all = append(all, rule.text)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// notTried returns the scenarios of which no seed tested anything, with the reason.
func (v *verdict) notTried() (all []string) {
	for _, t := range v.tallies {
		if t.Untried > 0 && t.Untried == t.Done {
			all = append(all, t.Job.Scenario.Name+": "+t.Why)
		}
	}
	return all
}

func nameOf(t *runner.Tally) string { return t.Job.Scenario.Suite + "/" + t.Job.Scenario.Name }

// notRun returns the scenarios that an interrupted or stopped run did not get to.
func (v *verdict) notRun() (all []*runner.Tally) {
	for _, t := range v.tallies {
		if (v.interrupted || t.Cut) && t.Done == 0 && t.Job.Seeds > 0 {
			all = append(all, t)
		}
	}
	return all
}

func (v *verdict) table() *table.Table {
	t := table.New(
		table.Column{Head: "scenario", Gives: 20}, table.Column{Head: "verdict"},
		table.Column{Head: "seeds", Right: true}, table.Column{Head: "failed", Right: true},
		table.Column{Head: "virtual", Right: true, Spare: true},
		table.Column{Head: "wall", Right: true, Spare: true},
		table.Column{Head: "seeds/s", Right: true, Spare: true},
		table.Column{Head: "messages", Right: true, Spare: true},
		table.Column{Head: "lost", Right: true, Spare: true},
		table.Column{Head: "faults", Right: true, Spare: true})
	suite, notRun := "", v.notRun()
	for _, tally := range v.tallies {
		if slices.Contains(notRun, tally) {
			continue
		}
		sc := tally.Job.Scenario
		if sc.Suite != suite {
			suite = sc.Suite
			t.Row(table.Cell{Text: suite, Style: screen.Bold})
		}
		seeds := number.Count(tally.Done)
		if tally.Done < tally.Job.Seeds {
			seeds += "/" + number.Count(tally.Job.Seeds)
		}
		t.Row("  "+sc.Name, verdictOn(tally), seeds, number.Count(tally.Failed),
			number.Seconds(tally.Virtual), number.Seconds(tally.Wall), number.Rate(tally.Rate()),
			number.Count(tally.Messages), number.Count(tally.Lost), number.Count(tally.Faults))
	}
	return t
}

// verdictOn returns the verdict on one scenario.
func verdictOn(t *runner.Tally) table.Cell {
	switch {
	case t.Failed > 0:
		return table.Cell{Text: "FAIL", Style: screen.Bad}
	case t.Vacuous() != "":
		return table.Cell{Text: "VACUOUS", Style: screen.Bad}
	case t.Job.Seeds == 0: // more shares than seeds
		return table.Cell{Text: "other share", Style: screen.Faint}
	case t.Done == 0:
		return table.Cell{Text: "not run", Style: screen.Faint}
	case t.Cut:
		return table.Cell{Text: "cut short", Style: screen.Faint}
	case t.Untried == t.Done:
		return table.Cell{Text: "not tried", Style: screen.Faint}
	case t.Done < t.Job.Seeds:
		return table.Cell{Text: "ok so far"}
	case len(t.Missed()) > 0:
		return table.Cell{Text: "in part"}
	}
	return table.Cell{Text: "ok", Style: screen.Good}
}

// summary returns the result in one line.
func (v *verdict) summary(out screen.Screen) string {
	var done, failures, scenarios int
	var virtual, wall time.Duration
	for _, t := range v.tallies {
		done += t.Done
		failures += t.Failed
		virtual += t.Virtual
		wall += t.Wall
		if t.Failed > 0 || t.Vacuous() != "" {
			scenarios++
		}
	}
	if v.interrupted && done == 0 {
		return "interrupted before the first seed ended"
	}
	word := out.Paint(screen.Good, "ok") + ":"
	what := fmt.Sprintf("%s of %s", number.Plural(done, "seed"),
		number.Plural(len(v.tallies), "scenario"))
	gaps := v.incomplete()
	if gaps != nil {
		word = "incomplete:"
	}
	if untried := v.untried(); untried > 0 {
		what = fmt.Sprintf("%s of %s, and %s not tried", number.Plural(done-untried, "seed"),
			number.Plural(len(v.tallies), "scenario"), number.Count(untried))
		if untried == done {
			word = "no verdict:"
		}
	}
	if _, untested := splitSkipped(v.skipped); untested != nil {
		what += ", and " + number.Plural(len(untested), "scenario") + " not run"
	}
	if v.failed() {
		word = out.Paint(screen.Bad, "FAIL") + ":"
		what = fmt.Sprintf("%s of %s failed, in %d of %s", number.Count(failures),
			number.Plural(done, "seed"), scenarios, number.Plural(len(v.tallies), "scenario"))
	}
	if gaps != nil && !v.failed() {
		what = "no failure in " + what
	}
	what = strings.Join(append([]string{what}, gaps...), "; ")
	if v.processes != "" {
		what += fmt.Sprintf("; mr %s as real processes", v.processes)
	}
	if v.processes == processesFail {
		word = out.Paint(screen.Bad, "FAIL") + ":"
	}
	switch {
	case v.hung:
		word = strings.TrimSuffix(word, ":") + ", stopped since seeds hang (-failures 0 goes on):"
	case v.stopped:
		word = strings.TrimSuffix(word, ":") + ", stopped by -failfast:"
	case v.partial:
		word = strings.TrimSuffix(word, ":") + " so far:"
	case v.interrupted:
		word = strings.TrimSuffix(word, ":") + " so far, interrupted:"
	}
	with := ""
	if v.race {
		with = " with -race"
	}
	if v.took == 0 {
		return fmt.Sprintf("%s %s; %s of virtual time in %s of one core%s", word, what,
			number.Seconds(virtual), number.Seconds(wall), with)
	}
	if v.failed() && v.short {
		return fmt.Sprintf("%s %s; the seeds took %s%s", word, what, number.Seconds(v.took), with)
	}
	s := v.took.Seconds()
	return fmt.Sprintf("%s %s; %s of virtual time in %s%s (%s seeds/s, %s virtual s/s)", word,
		what, number.Seconds(virtual), number.Seconds(v.took), with, number.Rate(float64(done)/s),
		number.Rate(virtual.Seconds()/s))
}

// byReason puts scenarios that were skipped for one reason on one line, if they are many: code
// that is half written skips most of them.
func byReason(skipped []string) (lines []string) {
	const many, told = 3, -1
	count := map[string]int{}
	reason := func(s string) string {
		_, reason, _ := strings.Cut(s, ": ")
		return reason
	}
	for _, s := range skipped {
		count[reason(s)]++
	}
	for _, s := range skipped {
		switch n := count[reason(s)]; {
		case n == told:
		case n < many:
			lines = append(lines, s)
		default:
			lines = append(lines, fmt.Sprintf("%d scenarios: %s", n, reason(s)))
			count[reason(s)] = told
		}
	}
	return lines
}

// reduced says how many scenarios have done without a part, "" if none has.
func reduced(tallies []*runner.Tally) string {
	n, missed := 0, map[contract.Part]bool{}
	for _, t := range tallies {
		for _, part := range t.Missed() {
			missed[part] = true
		}
		n += min(1, len(t.Missed()))
	}
	var names []string
	for _, part := range contract.Parts() {
		if missed[part] {
			names = append(names, string(part))
		}
	}
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("%s ran without %s", number.Plural(n, "scenario"), strings.Join(names, ", "))
}
