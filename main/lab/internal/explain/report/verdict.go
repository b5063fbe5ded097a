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
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/explain/reach"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// A Verdict is the result of a whole test run. The caller fills in the fields, and then calls
// [Verdict.Print] and [Verdict.Err].
type Verdict struct {
	// Tallies holds the results of each scenario.
	Tallies []*runner.Tally
	// Groups holds the failures, grouped by cause. If it is nil, it is computed from Tallies.
	Groups []runner.Group
	// Processes is the result of testing MapReduce outside the simulator.
	Processes ProcessResult
	// SecondOpinions records, for a failed scenario, whether the MIT course's original test in the
	// user's repository fails too.
	SecondOpinions map[*runner.Tally]grade.Opinion
	// Changes compares the run with earlier runs.
	Changes Changes
	// Elapsed is the wall time of the run, or 0 if the results come from several invocations.
	Elapsed time.Duration

	// What the run did not test.
	Skipped    []testbin.Skip     // scenarios that could not run
	Gaps       []contract.Message // descriptions of the labs and features that were left out
	BrokenLabs []string           // labs that the user has started, but that do not compile
	Unreached  []reach.Gap        // code that few or no seeds executed

	// Why the run ended before all seeds had run.
	Interrupted       bool // the user pressed Ctrl-C
	StoppedByFailFast bool // a seed failed, and -failfast was set
	StoppedByHangs    bool // hanging seeds used up too much time
	Partial           bool // shards are missing, or the time limit of -for expired

	// What was tested.
	Race         bool // the race detector was enabled
	IsUserCode   bool // the code is not one of our reference solutions
	IsAssignment bool // the code solves an assignment from "lab new", not the MIT course

	// How to print the verdict.
	Short bool     // print the failures on a single screen
	Labs  []Lab    // suites to summarize per part (2A, 2B, ...); only with Short
	Tip   string   // advice on -hints, to print below the failures
	Notes []string // warnings about the user's code, printed only after a failure

	// OtherOutput is what the command prints before and after the verdict. A short verdict leaves
	// room for it on the screen.
	OtherOutput string

	detailsFile string // file with the full reports; set by SaveDetails
	isGuided    bool   // the run followed the steps of an assignment; set by SetGuided
	stepsRemain bool   // some of those steps have not passed yet; set by SetGuided
}

// A ProcessResult is the result of running the MapReduce tests as real processes.
type ProcessResult int

// The possible values of a ProcessResult.
const (
	ProcessesNotRun ProcessResult = iota
	ProcessesPass
	ProcessesFail
)

// SetGuided marks a run that followed the steps of an assignment. The caller prints the progress
// through those steps, so a short verdict omits its own table. Until the assignment is finished,
// the verdict also does not warn about checks that could never be evaluated.
func (v *Verdict) SetGuided(finished bool) {
	v.isGuided = true
	v.stepsRemain = !finished
}

// Failed reports whether a simulated scenario failed.
func (v *Verdict) Failed() bool {
	return slices.ContainsFunc(v.Tallies, (*runner.Tally).IsFailing)
}

// hasAnyFailure reports whether the code failed a simulated scenario, a test with real processes,
// or the recheck of an earlier failure.
func (v *Verdict) hasAnyFailure() bool {
	return v.Failed() || v.Processes == ProcessesFail || v.Changes.Relapses != nil
}

// failureGroups returns the failures, grouped by cause.
func (v *Verdict) failureGroups() []runner.Group {
	if v.Groups == nil {
		return runner.GroupByCause(v.Tallies)
	}
	return v.Groups
}

// Err returns the error that determines lab's exit status, or nil if the run succeeded.
func (v *Verdict) Err() error {
	totals := v.totals()
	switch {
	case v.hasAnyFailure():
		return command.Exit(command.Failure)
	case v.Interrupted:
		return command.Exit(command.Interrupted)
	case v.BrokenLabs != nil:
		return fmt.Errorf("not tested, since the code does not build: %s",
			strings.Join(v.BrokenLabs, ", "))
	case allInconclusive(totals):
		return errors.New("no seed could be tried")
	case v.countUnchecked() > 0:
		return errors.New("some scenarios could not check this code; the lines above say why")
	}

	// The faults added by -inject can be so severe that the system does no work at all.
	if reason := contract.NothingDone(totals.Counters); !reason.IsZero() {
		return errors.New(reason.String())
	}
	return nil
}

// isOneScreen reports whether the verdict is that of a failed run, and must fit on one screen.
func (v *Verdict) isOneScreen() bool { return v.Short && v.Failed() }

// Print prints the table of results, the failure reports, and a summary line. The short verdict of
// a failed run has one brief report and no table.
func (v *Verdict) Print(out screen.Screen) {
	if v.isOneScreen() {
		v.printShort(out)
		return
	}
	if v.Failed() {
		fmt.Fprintln(out) // Separate the table from the failures announced during the run.
	}
	v.printCoverage(out)
	v.printFullReports(out)
	v.printConclusion(out)
}

// printCoverage prints what the run has tested, and what it has not.
func (v *Verdict) printCoverage(out screen.Screen) {
	v.printTables(out)
	v.printSkipped(out)
	v.printMissingTests(out)
	v.printSkippedChecks(out)
}

// printConclusion prints what follows the full reports.
func (v *Verdict) printConclusion(out screen.Screen) {
	v.printVacuous(out)
	if v.Failed() && v.Tip != "" {
		fmt.Fprintln(out)
		printFaint(out, v.Tip)
	}

	v.printCourseResults(out)
	v.printChanges(out)
	if v.IsUserCode && v.Err() == nil {
		v.printUnreached(out)
		v.printRaceReminder(out)
	}
	fmt.Fprintf(out, "\n%s\n", v.summary(out))
	v.printInjectedFaults(out)
}

// printTables prints the results per part and per scenario.
func (v *Verdict) printTables(out screen.Screen) {
	nothingRan := len(v.unstartedScenarios()) == len(v.Tallies)
	if nothingRan || (v.isGuided && v.Short) {
		return
	}

	// The part table reflects only this run's seeds. Omit it after a failure, because it would
	// show "ok" even if a recheck or a test with real processes failed.
	if !v.hasAnyFailure() {
		v.printPartTable(out)
	}
	v.printScenarioTable(out)
}

// printInjectedFaults prints statistics on the seeds that ran with -inject, if there were any.
func (v *Verdict) printInjectedFaults(out screen.Screen) {
	totals := v.totals()
	for _, line := range contract.DescribeFaults(totals.Counters) {
		fmt.Fprintln(out, screen.Wrap(line.In(out.Words), WidthOf(out), "\n  "))
	}
	// The counter Disturbed is the number of such seeds.
	if totals.Counters[contract.Disturbed] > 0 {
		line := contract.SumsOfAdded(totals.Counters, totals.Failed, len(v.Skipped))
		fmt.Fprintln(out, screen.Wrap(line.In(out.Words), WidthOf(out), "\n  "))
	}
	if !v.Failed() { // A failure ends its run early.
		v.printFigures(out)
	}
}

// printFigures prints how each suite's system has fared under the faults of -inject.
func (v *Verdict) printFigures(out screen.Screen) {
	bySuite := map[string]contract.Figures{}
	for _, tally := range v.Tallies {
		suite := tally.Job.Scenario.Suite
		figures := bySuite[suite]
		figures.Add(tally.Figures)
		bySuite[suite] = figures
	}
	for _, suite := range slices.Sorted(maps.Keys(bySuite)) {
		figures := bySuite[suite].Line(suite)
		for line := range strings.Lines(figures.In(out.Words)) {
			fmt.Fprintln(out, screen.Wrap(strings.TrimSuffix(line, "\n"), WidthOf(out), "\n  "))
		}
	}
}

// printFaint prints a line of secondary information.
func printFaint(out screen.Screen, line string) {
	fmt.Fprintln(out, out.Paint(screen.Faint, line))
}
