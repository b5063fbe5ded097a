package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"6.824/main/internal/progress"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/run/lastrun"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/workspace"
)

// runSeeds runs the planned seeds, stores their results in r, and compares them with the previous
// run. An interrupt is not an error, because the seeds that have finished still get a verdict.
func (r *runCommand) runSeeds(ctx context.Context) error {
	status := newSeedProgress(r.shard.jobs, r.out)
	status.timeLimit = r.timeLimit
	search := &lastrun.Search{
		Duration:  r.timeLimit,
		FirstSeed: r.seeds.first,
		Seeds:     r.seeds.count,
	}

	err := r.runJobs(ctx, status, search)
	if _, ok := errors.AsType[*workspace.NeedsProcessesError](err); ok {
		return err
	}
	r.shard.recordEarlyStop(r.tallies, r.failFast)
	if err == nil {
		err = r.shard.finish(r.tallies)
	}
	if err != nil && ctx.Err() == nil {
		return err
	}
	r.elapsed = status.elapsed()
	r.changes = r.compareWithLastRun(ctx)

	if r.timeLimit == 0 {
		// Cache the failed seeds, so that a later run with -for tries them first. The current run
		// does not depend on the cache, so ignore errors.
		_ = lastrun.RecordSeeds(r.tallies)
		return nil
	}
	if search.SaveErr != nil {
		fmt.Fprintf(r.out, "the next run will try these seeds again: %v\n", search.SaveErr)
	}
	if status.finished == 0 && ctx.Err() == nil {
		return fmt.Errorf("run: no seed ended within -for %v", r.timeLimit)
	}
	return nil
}

// runJobs runs this process's jobs, shows status as a progress line, and sets r.tallies. With
// -for, search chooses the seeds. If the code cannot be simulated, the error is a
// [workspace.NeedsProcessesError].
func (r *runCommand) runJobs(ctx context.Context, status *seedProgress,
	search *lastrun.Search) error {
	meter := progress.Start(r.out, status.line)
	defer meter.Stop()

	opts := r.runnerOptions()
	opts.Clock = &status.clock
	announce := r.newFailureAnnouncer(ctx, status, meter)
	opts.Notify = func(job int, before, after runner.Snapshot) {
		status.update(before, after)
		if before.Failed == 0 && after.Failed > 0 {
			announce(r.shard.jobs[job], *after.FirstFailure)
		}
	}

	var err error
	switch {
	case r.timeLimit > 0:
		search.OnRetry = func(job runner.Job) {
			notice := r.out.Say("first %s/%s seed=%d, which failed last time",
				job.Scenario.Suite, job.Scenario.Name, job.FirstSeed)
			meter.Say("%s", notice)
			r.earlyNotices += notice + "\n"
		}
		r.tallies, err = search.Run(ctx, r.shard.jobs, opts)
	case r.assignment != nil:
		r.tallies, err = r.assignment.run(ctx, r.shard.jobs, opts)
	default:
		r.tallies, err = runner.Run(ctx, r.shard.jobs, opts)
	}
	if err := r.handleUnsimulatedMapReduce(err); err != nil {
		return err
	}

	// An assignment has done this for each step. Shares, -seed and -for fix what is to run.
	if r.assignment == nil && !r.isMergeable() && r.seeds.first == 0 && r.timeLimit == 0 {
		if err := runner.RetryUnchecked(ctx, r.tallies, opts); err != nil {
			return err
		}
	}

	// With user-chosen seeds, the situation that a scenario tests may never occur, so TopUp runs
	// extra seeds where necessary. The default seeds get no extra seeds, because "go test" relies
	// on them alone.
	if r.hasCustomSeeds() && !r.isMergeable() {
		return runner.TopUp(ctx, r.tallies, opts)
	}
	return nil
}

// handleUnsimulatedMapReduce checks whether runErr means that a MapReduce did something that the
// simulator does not model. If the other labs can still get a verdict, it marks MapReduce as
// skipped and returns nil. It returns any other runErr unchanged.
func (r *runCommand) handleUnsimulatedMapReduce(runErr error) error {
	needsProcesses, otherTallies := r.subject.CheckUnmodelled(runErr, r.tallies)
	if needsProcesses == nil {
		return runErr
	}
	if len(otherTallies) == 0 || r.isMergeable() {
		return needsProcesses
	}

	const userHasStartedLab = true
	r.ws.Skip("mr", needsProcesses, userHasStartedLab)
	r.tallies = otherTallies
	return nil
}

// runnerOptions converts the flags to options for package runner.
func (r *runCommand) runnerOptions() runner.Options {
	opts := runner.Options{
		Workers:           r.jobs,
		MaxFailures:       r.maxFailures,
		FailFast:          r.failFast,
		Record:            r.shard.record,
		PageDir:           r.pageDir,
		OnPage:            func(path string) { r.pages = append(r.pages, path) },
		RaceFirstSeedOnly: r.canLimitRaceDetector(),
	}
	if r.maxFailures == 0 || r.timeLimit > 0 {
		return opts // -failures 0 and -for disable the CPU limits on failing code.
	}

	limits := newCPULimits(r.hangTimeout, r.race)
	opts.HangBudget = limits.hangBudget
	if r.seeds.count > 0 {
		return opts // With many seeds, even rare slow failures would exceed the limits below.
	}
	opts.SlowThreshold = limits.slowThreshold
	if !r.isMergeable() {
		opts.FailureBudget = limits.failureBudget
	}
	return opts
}

// canLimitRaceDetector reports whether a run with -race may save time by running most seeds in a
// second binary that is built without the race detector.
func (r *runCommand) canLimitRaceDetector() bool {
	if !r.race || r.hasCustomSeeds() || r.isMergeable() {
		return false
	}
	// All labs share one directory for their copied code, so the second build is possible only in
	// a run of a single lab.
	if len(r.suites) != 1 || len(r.ws.SkipReasons) > 0 {
		return false
	}
	// Only the detector can show that a race from an earlier run has been fixed.
	return !slices.ContainsFunc(r.shard.jobs, lastrun.HasUnresolvedRace)
}

// newFailureAnnouncer returns a function that tells the user of a failure while the seeds still
// run. The progress line names the first failure. With -v, a line is also printed for each check
// that fails. A learner is told of the first one in any case.
func (r *runCommand) newFailureAnnouncer(ctx context.Context, status *seedProgress,
	meter *progress.Meter) func(runner.Job, runner.Failure) {
	announced := map[string]bool{}
	return func(job runner.Job, failure runner.Failure) {
		checkName := failure.FirstCheck()
		if announced[checkName] {
			return
		}
		announced[checkName] = true

		failure.Headline = r.explainer.Hint(ctx, job.Scenario.Suite, checkName).Headline
		if len(announced) == 1 {
			status.setFirstFailure(cmp.Or(failure.Headline, job.Scenario.Name))
		}
		if r.verbose {
			meter.Say("%s", report.Announcement(r.out, job, &failure))
		} else if r.assignment != nil && len(announced) == 1 {
			notice := r.out.Say("%s is red; its report follows", job.Scenario.Name)
			meter.Say("%s", notice)
			r.earlyNotices += notice + "\n"
		}
	}
}
