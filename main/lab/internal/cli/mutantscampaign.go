package cli

import (
	"context"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/shell"
	"6.824/main/internal/number"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/internal/table"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/explain/triage"
	"6.824/main/lab/internal/mutants"
	"6.824/main/lab/internal/mutants/mutate"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// A campaignReport collects and prints the results of "lab mutants -generate".
//
// A mutant is the code under test with one small mechanical change. A campaign tests many mutants,
// and a trial is the result for one mutant. A mutant is "killed" if a test fails on it: either a
// simulated scenario (Trial.Killer) or a unit test (Trial.FailedTest). Otherwise it "survives".
type campaignReport struct {
	options   *mutantsCommand // the command-line flags
	campaign  *mutants.Campaign
	suite     *workspace.BuiltSuite
	repo      *course.Repo // the user's course repository, or nil for other code
	explainer *triage.Explainer

	trials []*mutants.Trial // the results in source order; set by runCampaign

	// failureTexts maps each finished trial to the result of explainFailure. mu guards it while
	// the campaign runs.
	mu           sync.Mutex
	failureTexts map[*mutants.Trial]string
}

// runCampaign tests the mutants and stores the results in r.trials, even if it returns an error.
// It prints a line as each mutant finishes.
func (r *campaignReport) runCampaign(ctx context.Context, out screen.Screen) error {
	r.failureTexts = map[*mutants.Trial]string{}
	meter := progress.Start(out, func(int) string { return r.progressLine() })
	defer meter.Stop()

	r.campaign.OnTrial = func(trial *mutants.Trial) {
		line := formatTrial(out, trial)
		failure := r.explainFailure(ctx, trial)
		if trial.Killer != nil && r.options.shrink {
			if quotesMutatedFunction(trial) {
				line += "; the report quotes the function"
			} else {
				line += "; the report misses the function"
			}
		}
		meter.Say("%s", line)

		r.mu.Lock()
		defer r.mu.Unlock()
		r.failureTexts[trial] = failure
	}

	trials, err := r.campaign.Run(ctx)
	slices.SortFunc(trials, func(a, b *mutants.Trial) int {
		return mutate.Compare(a.Mutant, b.Mutant)
	})
	r.trials = trials
	return err
}

// progressLine returns the number of finished trials and the CPU time used, as one line.
func (r *campaignReport) progressLine() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return fmt.Sprintf("%s: %d/%d mutants tried · %s of at most %s of CPU time",
		r.suite.Name, len(r.failureTexts), len(r.campaign.Program.Mutants),
		number.Clock(r.campaign.Spent()), number.Clock(r.campaign.TotalBudget))
}

// explainFailure describes the test failure that killed a mutant. For a unit test, it returns the
// test's output. For a scenario, it analyzes the failing run, minimizes the run if -shrink is set,
// adds the time spent to trial.CPU, and returns the failure report.
//
// It returns "" if the mutant survived, or if the scenario's trace was not recorded. Traces are
// recorded only with -v or -shrink.
func (r *campaignReport) explainFailure(ctx context.Context, trial *mutants.Trial) string {
	if trial.FailedTest != nil {
		return trial.Output
	}
	if trial.Killer == nil || r.campaign.TraceDir == "" {
		return ""
	}

	// FirstFailure is nil if no seed failed, and the scenario instead failed for testing too
	// little.
	if trial.Killer.FirstFailure != nil {
		var opts triage.Options
		if r.options.shrink {
			opts.Shrink = &testbin.ShrinkOptions{Budget: r.options.shrinkBudget}
		}
		start := time.Now()
		failure := runner.FailedSeed{Tally: trial.Killer, Failure: trial.Killer.FirstFailure}
		r.explainer.Investigate(ctx, failure, opts, screen.Plain(io.Discard))
		trial.CPU += time.Since(start)
	}

	// Omit the commands for reproducing the failure, because they would run the unmutated code.
	const verboseRows = 2 * report.ScreenRows
	return report.WithoutCommands(trial.Killer, verboseRows)
}

// quotesMutatedFunction reports whether the source excerpts in the trial's failure report include
// a line of the mutated function. trial.Killer must not be nil.
func quotesMutatedFunction(trial *mutants.Trial) bool {
	failure := trial.Killer.FirstFailure
	return failure != nil && trial.QuotedIn(failure.Report().Code)
}

// formatTrial returns a mutant's result as one line.
func formatTrial(out screen.Screen, trial *mutants.Trial) string {
	status := out.Paint(screen.Good, "killed")
	var detail string
	switch {
	case trial.FailedTest != nil:
		detail = fmt.Sprintf("by %s of %s", trial.FailedTest.Name, trial.FailedTest.Binary.Package)
	case trial.Killer != nil:
		detail = "by " + trial.Killer.Job.Scenario.Name
		if failure := trial.Killer.FirstFailure; failure != nil {
			detail += fmt.Sprint(", seed ", failure.Seed)
		}
	default:
		status = out.Paint(screen.Bad, "alive")
		detail = describeSurvivor(trial)
	}
	return fmt.Sprintf("%s %s: %s, %s", status, trial.Name, detail, number.Seconds(trial.CPU))
}

// describeSurvivor says how thoroughly a surviving mutant was tested.
func describeSurvivor(trial *mutants.Trial) string {
	plannedSeeds := trial.PlannedSeeds
	switch {
	case trial.Outcome == mutants.Unreached:
		return "not reached"
	case trial.Outcome == mutants.TimedOut && trial.Seeds == plannedSeeds:
		// All scenarios finished, so the time ran out during the unit tests.
		return "cut short after " + number.Plural(trial.PassedTests, "other test")
	case trial.Outcome == mutants.TimedOut:
		return fmt.Sprintf("cut short at %s of %s",
			number.Count(trial.Seeds), number.Plural(plannedSeeds, "seed"))
	case trial.PassedTests > 0:
		return fmt.Sprintf("passed %s and %s",
			number.Plural(trial.Seeds, "seed"), number.Plural(trial.PassedTests, "test"))
	default:
		return "passed " + number.Plural(trial.Seeds, "seed")
	}
}

// print prints the surviving mutants, the results per mutation operator, and a summary.
func (r *campaignReport) print(out screen.Screen) {
	var finished []*mutants.Trial
	totals := map[mutants.Outcome]int{}
	for _, trial := range r.trials {
		totals[trial.Outcome]++
		if trial.Outcome != mutants.Untried {
			finished = append(finished, trial)
		}
	}

	if r.options.verbose {
		r.printDetails(out, finished)
	}
	r.printSurvivors(out, finished)
	fmt.Fprintln(out)
	printOperatorTable(out, finished, totals)
	fmt.Fprintln(out)
	r.printUnfinished(out, totals)
	r.printSummary(out, finished, totals[mutants.Killed])
}

// printDetails prints each mutant's diff, its failure, and the command that tests it again.
func (r *campaignReport) printDetails(out screen.Screen, trials []*mutants.Trial) {
	for _, trial := range trials {
		operand := r.suite.Name
		if trial.Killer != nil {
			operand += "/" + trial.Killer.Job.Scenario.Name
		}
		fmt.Fprintf(out, "\n%s%s%s", trial.Diff(r.suite.Root), r.failureTexts[trial],
			out.Command(contract.AgainField, r.reproCommand(operand, trial.Name)))
	}
}

// printSurvivors prints a table of the mutants that no test killed, if there are any.
func (r *campaignReport) printSurvivors(out screen.Screen, trials []*mutants.Trial) {
	const (
		maxSourceWidth = 60
		maxChangeWidth = 50
	)
	survivors := slices.DeleteFunc(slices.Clone(trials), func(t *mutants.Trial) bool {
		return t.Killer != nil || t.FailedTest != nil
	})
	if len(survivors) == 0 {
		return
	}

	results := table.New(
		table.Column{Header: "alive"},
		table.Column{Header: "line", AlignRight: true},
		table.Column{Header: "source", MinWidth: 24},
		table.Column{Header: "change", MinWidth: 20},
		table.Column{Header: "result"},
	)
	for _, trial := range survivors {
		results.AddRow(trial.Name, trial.Line, screen.Truncate(trial.Source(), maxSourceWidth),
			screen.Truncate(trial.Change, maxChangeWidth), describeSurvivor(trial))
	}

	fmt.Fprintln(out)
	results.Print(out)
	fmt.Fprintf(out, "\nA survivor is a harmless change, or a bug that the tests miss.\n%s",
		out.Command(contract.AgainField, r.reproCommand(r.suite.Name, "NAME")))
}

// printOperatorTable prints the number of trials with each outcome, in one row per mutation
// operator (such as negating a condition). totals holds the counts for the last row, "all".
func printOperatorTable(out screen.Screen, trials []*mutants.Trial,
	totals map[mutants.Outcome]int) {
	results := table.New(
		table.Column{Header: "operator"},
		table.Column{Header: "killed", AlignRight: true},
		table.Column{Header: "survived", AlignRight: true},
		table.Column{Header: "cut short", AlignRight: true},
		table.Column{Header: "not reached", AlignRight: true},
	)
	addRow := func(name string, counts map[mutants.Outcome]int) {
		if len(counts) > 0 {
			results.AddRow(name, counts[mutants.Killed], counts[mutants.Survived],
				counts[mutants.TimedOut], counts[mutants.Unreached])
		}
	}

	for _, operator := range mutate.Operators {
		counts := map[mutants.Outcome]int{}
		for _, trial := range trials {
			if trial.Operator == operator {
				counts[trial.Outcome]++
			}
		}
		addRow(operator, counts)
	}
	addRow("all", totals)
	results.Print(out)
}

// printUnfinished reports the mutants that were tested only in part, or not at all.
func (r *campaignReport) printUnfinished(out screen.Screen, totals map[mutants.Outcome]int) {
	campaign := r.campaign
	for _, mutant := range campaign.Program.Broken {
		fmt.Fprintf(out, "left out %s: it or a mutant near it does not compile\n", mutant.Name)
	}
	if n := totals[mutants.TimedOut]; n > 0 {
		fmt.Fprintf(out, "%s had less than a lab run: see -cpu-each (%v) and -cpu.\n",
			number.Plural(n, "mutant"), campaign.MutantBudget.Round(100*time.Millisecond))
	}

	if totals[mutants.Untried] == 0 {
		return
	}
	untried := number.Plural(totals[mutants.Untried], "mutant")
	if campaign.Spent() >= campaign.TotalBudget {
		fmt.Fprintf(out, "-cpu %v was over before the last %s.\n", campaign.TotalBudget, untried)
	} else {
		fmt.Fprintf(out, "Interrupted before the last %s.\n", untried)
	}
}

// printSummary prints the kill rate, and how the kills divide between scenarios and unit tests.
// With -shrink, it also prints how many failure reports quote the mutated function. killed is the
// number of killed mutants in finished.
func (r *campaignReport) printSummary(out screen.Screen, finished []*mutants.Trial, killed int) {
	var killedBySuite, reportsQuotingMutation int
	for _, trial := range finished {
		if trial.Killer == nil {
			continue
		}
		killedBySuite++
		if quotesMutatedFunction(trial) {
			reportsQuotingMutation++
		}
	}

	if killed > killedBySuite {
		fmt.Fprintf(out, "The suite has killed %d, and the other tests %d.\n",
			killedBySuite, killed-killedBySuite)
	}
	if killedBySuite > 0 && r.options.shrink {
		fmt.Fprintf(out,
			"The report quotes a line of the changed function for %d of %d (%d %%).\n",
			reportsQuotingMutation, killedBySuite, 100*reportsQuotingMutation/killedBySuite)
	}
	percentKilled := 100 * killed / max(1, len(finished))
	fmt.Fprintf(out, "%s: %d of %s killed (%d %%) in %s of CPU time\n", r.suite.Name, killed,
		number.Plural(len(finished), "mutant"), percentKilled, number.Seconds(r.campaign.Spent()))
}

// reproCommand returns the command that tests the named mutant again. operand is a suite, or
// "suite/scenario".
func (r *campaignReport) reproCommand(operand, mutant string) string {
	command := shell.Join("lab", "mutants", operand, "-generate", "-v", "-run", "^"+mutant+"$")
	if seeds := r.options.explicitSeeds(); seeds > 0 {
		command += fmt.Sprint(" -seeds ", seeds)
	}
	if r.repo != nil {
		command += " -code " + shell.Path(r.repo.String())
	}
	return command
}
