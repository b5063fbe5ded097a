package lastrun

import (
	"cmp"
	"context"
	"errors"
	"time"

	"6.824/main/lab/internal/run/runner"
)

// unlimitedFactor multiplies a scenario's default number of seeds to get a practically unlimited
// number. Using the same factor for all scenarios preserves their relative shares of the seeds.
const unlimitedFactor = 100_000

// A Search looks for failures for a fixed time, with seeds that have not been tried before.
type Search struct {
	Duration  time.Duration // wall time of the search
	FirstSeed int64         // first new seed, or 0 to continue where the last search ended
	Seeds     int           // maximum number of new seeds per scenario, or 0 for no limit

	// OnRetry is called before anything runs, for each seed that failed last time.
	OnRetry func(runner.Job)
	// SaveErr is set by [Search.Run] if it cannot save its progress for the next search.
	SaveErr error
}

// Run is like [runner.Run], but chooses the seeds itself. It first retries the seeds that failed
// last time, however long they take. Then it runs new seeds until s.Duration has elapsed. It
// overrides options.Record.
func (s *Search) Run(
	ctx context.Context, jobs []runner.Job, options runner.Options,
) ([]*runner.Tally, error) {
	searchCtx, cancel := context.WithTimeout(ctx, s.Duration)
	defer cancel()
	retryJobs, newJobs := s.plan(jobs)

	options.Record = nil
	retried, err := runner.Run(ctx, retryJobs, options)
	unmodelled, isUnmodelled := errors.AsType[*runner.UnmodelledError](err)
	if err != nil && ctx.Err() == nil && !isUnmodelled {
		return retried, err
	}
	for i, tally := range retried {
		if tally.Stopped || (isUnmodelled && unmodelled.Invalidates(tally)) {
			newJobs[i].Seeds = 0
		}
	}

	nextSeeds := make([]int64, len(jobs)) // for each job, the seed after its last finished batch
	options.Record = func(i int, result runner.BatchResult) error {
		nextSeeds[i] = max(nextSeeds[i], result.FirstSeed+int64(result.Done))
		return nil
	}
	tallies, err := runner.Run(searchCtx, newJobs, options)
	if errors.Is(err, context.DeadlineExceeded) {
		err = ctx.Err() // Running out of time is the normal end of a search.
	}

	for i, tally := range tallies {
		s.finishJob(tally, retried[i], nextSeeds[i])
	}
	markAborted(tallies, options)

	runFailed := err != nil && ctx.Err() == nil
	if isUnmodelled && !runFailed {
		return tallies, unmodelled
	}
	return tallies, err
}

// plan derives two jobs from each of jobs. One retries the seed that failed last time, and is
// empty if there is none. The other runs new seeds.
func (s *Search) plan(jobs []runner.Job) (retryJobs, newJobs []runner.Job) {
	for _, job := range jobs {
		record := loadSeedRecord(job)

		retry := job
		retry.FirstSeed = record.FailedSeed
		retry.Seeds = 0
		if record.FailedSeed > 0 {
			retry.Seeds = 1
			s.OnRetry(retry)
		}
		retryJobs = append(retryJobs, retry)

		firstUntried := max(record.NextSeed, record.FailedSeed+1, 1)
		unlimited := unlimitedFactor * max(job.Scenario.Seeds, 1)
		job.FirstSeed = cmp.Or(s.FirstSeed, firstUntried)
		job.Seeds = cmp.Or(s.Seeds, unlimited)
		newJobs = append(newJobs, job)
	}
	return retryJobs, newJobs
}

// finishJob adds the retried seed to the tally of the new seeds, and saves the progress for the
// next search. The argument nextSeed is the seed after the job's last finished batch.
func (s *Search) finishJob(tally, retried *runner.Tally, nextSeed int64) {
	record := loadSeedRecord(tally.Job)
	record.NextSeed = max(record.NextSeed, nextSeed, tally.Job.FirstSeed+int64(tally.Done))

	tally.Add(retried.Sums)
	tally.Job.Seeds = max(tally.Done, 1) // A job without any seed must not count as complete.
	tally.IsTimedSearch = true

	if tally.FirstFailure != nil {
		record.FailedSeed = tally.FirstFailure.Seed
	} else if retried.Done > 0 {
		record.FailedSeed = 0
	}
	err := saveSeedRecord(tally.Job, record)
	if s.SaveErr == nil {
		s.SaveErr = err
	}
}

// markAborted marks the jobs that have no verdict, because another job's failure ended the search.
func markAborted(tallies []*runner.Tally, options runner.Options) {
	failedFast := options.FailFast && runner.AnyFailed(tallies)
	for _, tally := range tallies {
		tally.Aborted = failedFast && tally.Failed == 0
	}
}
