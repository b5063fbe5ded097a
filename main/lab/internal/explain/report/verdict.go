package report

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/command"
	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/explain/reach"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// MaxReports is the number of failures that are investigated, unless the verdict is short.
const MaxReports = 3

// RacesUnseen returns the line that follows a pass of a user's code without the race detector.
func RacesUnseen(out screen.Screen) string {
	return out.Say("Data races were not looked for: add -race.")
}

// Verdict is the result of a run.
type Verdict struct {
	Tallies     []*runner.Tally
	Groups      []runner.Group // of their failures; nil means [runner.Groups]
	Skipped     []testbin.Skip
	Gaps        []contract.Message // see workspace.Gaps
	Broken      []string           // labs that are begun, but do not build
	Took        time.Duration      // 0 if the seeds did not run in one session
	Interrupted bool
	Stopped     bool // by -failfast, with seeds left
	Hung        bool // seeds are left, since others have hung for too long
	Partial     bool // shares are missing
	Race        bool
	Users       bool     // the code is not one of our references
	NoCourse    bool     // the code is for one of our assignments, not for the course
	Short       bool     // failures get one screen: see printShort
	Tip         string   // printed below failures
	Notes       []string // on the code; see printCourse
	Changes     Changes
	Unreached   []reach.Gap // printed if all is well
	Labs        []Lab       // only for a verdict that is Short

	// Own has what the repository's own tests say about failed scenarios.
	Own       map[*runner.Tally]grade.Opinion
	Processes Processes

	details        string // see [Verdict.SaveDetails]
	guided, midway bool   // see [Verdict.Guide]
}

// Guide fits the verdict to a run that has followed the steps of an assignment. The progress comes
// below it, so a short verdict leaves out its table. Until all steps are green, it is also silent
// on rules that had nothing to go by.
func (v *Verdict) Guide(finished bool) { v.guided, v.midway = true, !finished }

// Processes says how a MapReduce has done as real processes. The zero value means that it has not
// run so.
type Processes int

// The results of real processes.
const (
	ProcessesPass Processes = iota + 1
	ProcessesFail
)

func (v *Verdict) groups() []runner.Group {
	if v.Groups == nil {
		return runner.Groups(v.Tallies)
	}
	return v.Groups
}

// Failed reports whether a scenario has failed.
func (v *Verdict) Failed() bool { return slices.ContainsFunc(v.Tallies, (*runner.Tally).Red) }

// total returns the seeds, times and counters of all scenarios.
func (v *Verdict) total() runner.Sums {
	all := runner.NewTally(runner.Job{})
	for _, t := range v.Tallies {
		all.Add(runner.Sums{Done: t.Done, Failed: t.Failed, Untried: t.Untried,
			Virtual: t.Virtual, Wall: t.Wall, Happened: t.Happened})
	}
	return all.Sums
}

// red reports whether the code has failed, in a scenario or otherwise.
func (v *Verdict) red() bool {
	return v.Failed() || v.Processes == ProcessesFail || v.Changes.Relapses != nil
}

// Incomplete returns what the run has left out of the course, nil if nothing.
func (v *Verdict) Incomplete() (all []contract.Message) {
	all = slices.Clone(v.Gaps)
	if m := reduced(v.Tallies); !m.IsZero() && !v.guided {
		all = append(all, m)
	}
	return all
}

// Err returns the error that sets the exit status.
func (v *Verdict) Err() error {
	switch all := v.total(); {
	case v.red():
		return command.Exit(command.Failure)
	case v.Interrupted:
		return command.Exit(command.Interrupted)
	case v.Broken != nil:
		return fmt.Errorf("not tested, since the code does not build: %s",
			strings.Join(v.Broken, ", "))
	case all.Done > 0 && all.Untried == all.Done:
		return errors.New("no seed could be tried")
	case !contract.NothingDone(all.Happened).IsZero():
		return errors.New(contract.NothingDone(all.Happened).String())
	}
	return nil
}

// Print prints a row per scenario, the reports of the failures, and a summary.
func (v *Verdict) Print(out screen.Screen) {
	defer v.printAdded(out)
	if v.Failed() && v.Short {
		v.printShort(out)
		return
	}
	if v.Failed() {
		fmt.Fprintln(out) // separates the table from the headlines
	}
	n := len(v.notRun())
	if n < len(v.Tallies) && !(v.guided && v.Short) {
		if !v.red() { // the rows know only the seeds
			v.printParts(out)
		}
		v.printTable(out)
	}
	faint := func(format string, args ...any) {
		fmt.Fprintln(out, out.Paint(screen.Faint, out.Say(format, args...)))
	}
	if n > 0 {
		faint("%s did not run", number.Scenarios(n))
	}
	if seeds := v.total().Untried; seeds > 0 {
		faint("%s could not be tried: too little happened with this implementation to test "+
			"anything", number.Seeds(seeds))
		for _, s := range ByReason(v.notTried()) {
			faint("not tried %s", s)
		}
	}
	unable, _ := SplitSkipped(v.Skipped)
	for _, s := range ByReason(unable) {
		faint("skipped %s", s)
	}
	v.printUntested(out)
	v.printUnchecked(out)
	v.printWhole(out)
	v.printVacuous(out)
	if v.Failed() && v.Tip != "" {
		fmt.Fprintf(out, "\n%s\n", out.Paint(screen.Faint, v.Tip))
	}
	v.printCourse(out)
	v.printChanges(out)
	if v.Users && v.Err() == nil {
		v.printUnreached(out)
		if !v.Race {
			fmt.Fprintln(out, RacesUnseen(out))
		} else if suites := v.unsought(); suites != nil {
			fmt.Fprintln(out, out.Say("Most data races show only in scenarios such as "+
				"TestDataRaces. None was completed for: %s", strings.Join(suites, ", ")))
		}
	}
	fmt.Fprintf(out, "\n%s\n", v.summary(out))
}

// unsought returns the suites that have completed no search for data races.
func (v *Verdict) unsought() []string {
	sought := map[string]bool{}
	for _, t := range v.Tallies {
		sc := t.Job.Scenario
		sought[sc.Suite] = sought[sc.Suite] || (sc.Races && t.Done > t.Untried)
	}
	maps.DeleteFunc(sought, func(_ string, done bool) bool { return done })
	return slices.Sorted(maps.Keys(sought))
}

// printWhole prints a whole report for each rule of each group.
func (v *Verdict) printWhole(out screen.Screen) {
	groups := v.groups()
	for _, g := range groups {
		parts := g.ByRule()
		for _, f := range g.Sequels(groups) {
			if !slices.ContainsFunc(parts, func(p runner.Group) bool { return p[0] == f }) {
				parts = append(parts, runner.Group{f})
			}
		}
		for _, part := range parts {
			f := part[0]
			fmt.Fprintf(out, "\n%s\n%s%s%s", title(out, f), Whole(out, f.Failure),
				Notes(out, f.Failure), alike(out, part))
		}
	}
}

// SplitSkipped returns the entries of scenarios that can't run, and the names of those that no
// test runs.
func SplitSkipped(skipped []testbin.Skip) (unable []testbin.Skip, untested []string) {
	for _, s := range skipped {
		if s.Why == testbin.NoTest {
			untested = append(untested, s.Scenario)
		} else {
			unable = append(unable, s)
		}
	}
	return unable, untested
}

// printUntested names all scenarios that no test runs, however many they are.
func (v *Verdict) printUntested(out screen.Screen) {
	if _, names := SplitSkipped(v.Skipped); names != nil {
		fmt.Fprintln(out, screen.Wrap(NotRun(names).In(out.Words), Width, "\n  "))
	}
}

// printAdded prints the sums of the runs with added faults, if there were any.
func (v *Verdict) printAdded(out screen.Screen) {
	if all := v.total(); all.Happened[contract.Disturbed] > 0 {
		line := contract.SumsOfAdded(all.Happened, all.Failed, len(v.Skipped))
		fmt.Fprintln(out, screen.Wrap(line.In(out.Words), Width, "\n  "))
	}
}

// NotRun says that no test runs some scenarios.
func NotRun(untested []string) contract.Message {
	return contract.Say("not run, since "+testbin.NoTest+": %s", strings.Join(untested, " "))
}

// printVacuous prints the scenarios that have tested too little.
func (v *Verdict) printVacuous(out screen.Screen) {
	for _, t := range v.Tallies {
		if why := t.WhyVacuous(); !why.IsZero() {
			fmt.Fprintf(out, "\n%s %s\n%s\n", fail(out), nameOf(t), why.In(out.Words))
		}
	}
}

// blindSpots are the rules that some code gives nothing to go by. Each has a counter for the times
// that it could not tell, and one for those that it could. Correct code has both.
var blindSpots = []struct {
	blind, checked string
	text           contract.Message
}{
	{"one owner: can't tell", "owners checked", contract.Say(
		"that a shard has one owner, since no answer showed its group and configuration")},
	{"leftovers: can't tell", "leftovers looked for", contract.Say(
		"that old shards are deleted, since the store deletes none or compresses values")},
	{"granted votes: can't tell", "granted votes checked", contract.Say(
		"the rules for voters, since each reply that grants a vote sets a second bool")},
	{"accepted entries: can't tell", "accepted entries checked", contract.Say(
		"that followers store entries, since Success comes with a second bool or a low index")},
	{"disk writes: can't tell", "disk writes checked", contract.Say(
		"that votes and entries are saved in time, since lab saw no write to the Persister")},
	{"saved logs: can't tell", "saved logs checked", contract.Say("the rules can't read %s",
		contract.Term("the saved log (a slice of entries, encoded by labgob)"))},
	{"saved snapshots: can't tell", "saved snapshots checked", contract.Say(
		"the log beside a snapshot: it has no-ops, or the service's bytes are not saved as such")},
}

// printUnchecked prints the parts of the code that some rules could not read, and the rules that
// could never decide.
func (v *Verdict) printUnchecked(out screen.Screen) {
	var all []string
	times := v.total().Happened
	for counter := range times {
		if part, ok := strings.CutPrefix(counter, contract.Unread); ok {
			all = append(all, out.Say("the rules can't read %s", contract.Term(part)))
		}
	}
	for _, rule := range blindSpots {
		if times[rule.blind] > 0 && times[rule.checked] == 0 && !v.midway {
			all = append(all, rule.text.In(out.Words))
		}
	}
	slices.Sort(all)
	for _, what := range slices.Compact(all) {
		fmt.Fprintln(out, out.Paint(screen.Faint, out.Say("not checked: %s", what)))
	}
}

// notTried returns the scenarios of which no seed tested anything, with the reason.
func (v *Verdict) notTried() (all []testbin.Skip) {
	for _, t := range v.Tallies {
		if t.Untried > 0 && t.Untried == t.Done {
			all = append(all, testbin.Skip{Scenario: t.Job.Scenario.Name, Why: t.Why})
		}
	}
	return all
}

// notRun returns the scenarios that an interrupted or stopped run did not get to.
func (v *Verdict) notRun() (all []*runner.Tally) {
	for _, t := range v.Tallies {
		if (v.Interrupted || t.Cut) && t.Done == 0 && t.Job.Seeds > 0 {
			all = append(all, t)
		}
	}
	return all
}

// ByReason puts scenarios that were skipped for one reason on one line, if they are many: code
// that is half written skips most of them.
func ByReason(skipped []testbin.Skip) (lines []string) {
	const many, told = 3, -1
	count := map[string]int{}
	for _, s := range skipped {
		count[s.Why]++
	}
	for _, s := range skipped {
		switch n := count[s.Why]; {
		case n == told:
		case n < many:
			lines = append(lines, s.String())
		default:
			lines = append(lines, fmt.Sprintf("%d scenarios: %s", n, s.Why))
			count[s.Why] = told
		}
	}
	return lines
}
