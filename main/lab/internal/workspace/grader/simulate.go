package grader

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/run/runner"
)

// maxFailures is the number of failed seeds after which a test stops. By then, its failure rate is
// known well enough.
const maxFailures = 10

// extraSeedsPolicy gives more seeds to a test that passed without ever reaching the situation that
// it is meant to test.
var extraSeedsPolicy = runner.TopUpPolicy{
	MaxRounds:     5,
	SeedsPerRound: 10,
	NeedsMoreSeeds: func(tally *runner.Tally) bool {
		isFinished := tally.Done >= tally.Job.Seeds
		return isFinished && tally.CountedFailures() == 0 && tally.TestedNothing()
	},
}

// runInSimulator runs the lab's tests, and records their results in a.tests. Parts run in rounds,
// each after its prerequisite, so that 2B can be skipped if nothing in 2A works. If ctx ends, the
// remaining tests are recorded as unfinished.
func (a *attempt) runInSimulator(ctx context.Context, built *BuildResult) error {
	if err := a.checkScheme(built); err != nil {
		return err
	}

	rounds := a.Scheme.Rounds(a.lab)
	brokenParts := map[string]bool{} // parts with failures and no meaningful pass
	for _, parts := range rounds {
		jobs, err := a.planRound(built, parts, brokenParts)
		if err != nil {
			return err
		}
		if err := a.runRound(ctx, jobs); err != nil {
			return err
		}
		for _, part := range parts {
			results := a.downgradeResults(testResults(ctx, a.talliesOf(part.Name)))
			a.tests = append(a.tests, results...)
			if ctx.Err() == nil && nothingWorks(results) {
				brokenParts[part.Name] = true
			}
		}
	}

	// Investigating failures is slow and does not affect the grade, so it comes after all tests.
	for _, part := range slices.Concat(rounds...) {
		a.explainFailure(ctx, part.Name)
	}
	return nil
}

// checkScheme returns an error if the grading scheme names a test that the lab does not have.
func (a *attempt) checkScheme(built *BuildResult) error {
	err := a.Scheme.CheckTests(a.lab, built.Names())
	if err == nil {
		return nil
	}
	if a.spec().Predecessor().Name != "" {
		// This lab has different tests in different years, so other submissions may have the test.
		return fmt.Errorf("-parts: %w", err)
	}
	return fatalFlagError("-parts", err)
}

// planRound returns the jobs for parts, and records the results of the tests that will not run. A
// part whose prerequisite is in brokenParts gets no jobs, and is added to brokenParts itself.
func (a *attempt) planRound(
	built *BuildResult, parts []grade.Part, brokenParts map[string]bool,
) ([]runner.Job, error) {
	var roundJobs []runner.Job
	for _, part := range parts {
		jobs, notRun := a.planPart(built, part)
		if len(jobs) == 0 && len(notRun) == 0 {
			return nil, fmt.Errorf("no test of %s belongs to part %s", a.lab, part.Name)
		}
		if brokenParts[part.Prerequisite] {
			brokenParts[part.Name] = true
			notRun = blockedResults(a.partTitle(part.Prerequisite), jobs, notRun)
		} else {
			roundJobs = append(roundJobs, jobs...)
		}
		a.tests = append(a.tests, a.downgradeResults(notRun)...)
	}
	return roundJobs, nil
}

// runRound runs jobs and adds their tallies to a.tallies. It runs extra seeds where needed, and
// returns an error if the machine may have caused a failure. Cancellation of ctx is not an error.
func (a *attempt) runRound(ctx context.Context, jobs []runner.Job) error {
	tallies, err := a.runJobs(ctx, jobs)
	if err == nil {
		err = extraSeedsPolicy.Run(ctx, tallies, a.runnerOptions())
	}
	if err != nil && ctx.Err() == nil {
		return err
	}

	a.tallies = append(a.tallies, tallies...)
	for _, tally := range tallies {
		if err := a.checkFailureIsGenuine(tally); err != nil {
			return err
		}
	}
	return nil
}

// runJobs runs the first seed of every job, and then the remaining seeds. It returns a tally for
// each job, even after an error.
func (a *attempt) runJobs(ctx context.Context, jobs []runner.Job) ([]*runner.Tally, error) {
	// Store the result of each first seed in its job, so that the seed does not run twice, and
	// note the parts in which a first seed passed.
	partHasPass := map[string]bool{}
	options := a.runnerOptions()
	options.Record = func(i int, result runner.BatchResult) error {
		job := &jobs[i]
		job.PriorResults = append(job.PriorResults, result)
		if !result.TestedNothing() && !job.Scenario.Races {
			partHasPass[a.partOfTest(job.Scenario.Name)] = true
		}
		return nil
	}
	a.Host.Watch(a.partTitles(jobs), jobs, &options)

	firstSeeds := slices.Clone(jobs)
	for i := range firstSeeds {
		firstSeeds[i].Seeds = 1
	}
	if _, err := runner.Run(ctx, firstSeeds, options); err != nil {
		var tallies []*runner.Tally
		for _, job := range jobs {
			tallies = append(tallies, runner.NewTally(job))
		}
		return tallies, err
	}

	// In a part where no first seed passed, further seeds of the failed tests are pointless.
	for i, job := range jobs {
		hasFailed := runner.NewTally(job).CountedFailures() > 0
		if hasFailed && !partHasPass[a.partOfTest(job.Scenario.Name)] {
			jobs[i].Seeds = 1
		}
	}
	options.Record = nil
	if a.Deadline.IsZero() {
		return runner.Run(ctx, jobs, options)
	}
	return runCheapestFirst(ctx, jobs, options)
}

// runCheapestFirst runs jobs one at a time, so that a deadline leaves as few as possible
// unfinished. It estimates the cost of each job from its first seed, which must have run.
func runCheapestFirst(
	ctx context.Context, jobs []runner.Job, options runner.Options,
) ([]*runner.Tally, error) {
	cost := func(job runner.Job) time.Duration {
		return runner.NewTally(job).CPU * time.Duration(job.Seeds)
	}
	slices.SortStableFunc(jobs, func(a, b runner.Job) int { return cmp.Compare(cost(a), cost(b)) })

	var all []*runner.Tally
	var firstErr error
	for _, job := range jobs {
		tallies, err := runner.Run(ctx, []runner.Job{job}, options)
		all = append(all, tallies...)
		if firstErr == nil {
			firstErr = err
		}
	}
	return all, firstErr
}

func (a *attempt) runnerOptions() runner.Options {
	return runner.Options{Workers: a.Workers, MaxFailures: maxFailures, CPULimit: a.CPULimit}
}

// explainFailure investigates the most informative failure of part, and keeps it for the report.
func (a *attempt) explainFailure(ctx context.Context, part string) {
	ranked := runner.RankFailures(a.talliesOf(part))
	if len(ranked) == 0 {
		return
	}
	failed := ranked[0]
	failure := &grade.Failure{
		Test:         failed.Tally.Job.Scenario.Name,
		Seed:         failed.Seed,
		Class:        failed.Class,
		Check:        failed.Check,
		Text:         failed.Text,
		ReproCommand: failed.Command,
	}
	a.Host.Explain(ctx, failed, failure)

	// The investigation may have added a page, commands and a minimized case.
	failure.Page = failed.Page
	failure.Commands = failed.Commands()
	if failed.Shrunk != nil {
		a.caseFiles = append(a.caseFiles, failed.Shrunk.File)
	}
	a.failures[part] = failure
}

// talliesOf returns the tallies of the tests of part.
func (a *attempt) talliesOf(part string) []*runner.Tally {
	return slices.DeleteFunc(slices.Clone(a.tallies), func(tally *runner.Tally) bool {
		return a.partOfTest(tally.Job.Scenario.Name) != part
	})
}

// partTitles returns the distinct titles of the parts that jobs belong to.
func (a *attempt) partTitles(jobs []runner.Job) []string {
	var titles []string
	for _, job := range jobs {
		title := a.partTitle(a.partOfTest(job.Scenario.Name))
		if !slices.Contains(titles, title) {
			titles = append(titles, title)
		}
	}
	return titles
}
