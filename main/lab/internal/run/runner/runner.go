// Package runner distributes the seeds of test scenarios over processes, and adds up their
// results.
//
// A [Job] is a range of seeds of one scenario. [Run] splits each job into batches, runs each batch
// in a process of its own, and returns a [Tally] for each job.
package runner

import (
	"context"
	"time"

	"golang.org/x/sync/errgroup"
)

// Options configure [Run]. A limit of zero means no limit.
type Options struct {
	// Workers is the number of concurrent processes. At least one is used.
	Workers int
	// MaxFailures is the number of failed seeds after which a job stops.
	MaxFailures int
	// FailFast stops all jobs at the first failure, including a failure in [Job.PriorResults].
	FailFast bool
	// UntriedFails counts a seed as failed if it has tested too little for a verdict.
	UntriedFails bool
	// IsEnough, if not nil, reports whether a job needs no further batch. Its running batches
	// go on, since a slow seed may be one that fails. Calls overlap neither each other nor Record.
	IsEnough func(*Tally) bool
	// BatchTime is the wall time that one process should run, if not [defaultBatchTime].
	BatchTime time.Duration
	// OneProcess runs all seeds of a job in a single process, unless that process crashes.
	OneProcess bool

	// CPULimit bounds the CPU time of each job. A job that exceeds it, or that takes 20 times as
	// long in wall time, ends with a failure of class [Timeout].
	CPULimit time.Duration
	// HangBudget bounds the CPU time that one binary spends on seeds that hang. Once it is used
	// up, all jobs of that binary stop, since most of them would hang too. The CPU time is counted
	// twice if a seed's virtual time stops advancing.
	HangBudget time.Duration
	// SlowThreshold is the CPU time above which a failed seed counts as hanging, as when a client
	// retries forever. Its job stops, and the time counts toward [Options.HangBudget].
	SlowThreshold time.Duration
	// FailureBudget bounds the CPU time of a binary that has a failed seed. Once it is used up,
	// the binary's jobs are stopped, except those that have not finished any seed yet. The budget
	// does not apply to a binary without failures.
	FailureBudget time.Duration

	// RaceFirstSeedOnly saves time by running only the first seed of most jobs with the race
	// detector.
	RaceFirstSeedOnly bool

	// PageDir, if not empty, is the absolute path of a directory for the page and the trace of
	// each seed. OnPage is then called with the path of each page. Calls do not overlap.
	PageDir string
	OnPage  func(path string)

	// Clock, if not nil, tracks the seeds that are currently running.
	Clock *Clock
	// Notify, if not nil, is called after every seed with the job's index. Calls do not overlap.
	Notify func(job int, before, after Snapshot)
	// Record, if not nil, is called after every batch with the job's index. Calls do not overlap.
	// An error ends the run.
	Record func(job int, result BatchResult) error
}

// Run runs the jobs and returns their tallies in the same order, even if there is an error. A
// failed seed is not an error. The error is an [UnmodelledError], a failure to run a process or to
// record its results, or the error of ctx.
func Run(ctx context.Context, jobs []Job, options Options) ([]*Tally, error) {
	options.Workers = max(options.Workers, 1)
	s := newScheduler(jobs, options)
	tallies := make([]*Tally, len(jobs))
	for i, state := range s.jobs {
		tallies[i] = state.tally
	}
	if options.FailFast && AnyFailed(tallies) {
		s.stopAll()
	}
	if options.RaceFirstSeedOnly {
		s.planRaceProbes()
	}

	workers, workerCtx := errgroup.WithContext(ctx)
	for range options.Workers {
		workers.Go(func() error { return s.runWorker(workerCtx) })
	}
	err := workers.Wait()
	s.markAbortedJobs(tallies)

	workerFailed := err != nil && ctx.Err() == nil
	if s.unmodelled != nil && !workerFailed {
		return tallies, s.unmodelled
	}
	return tallies, err
}
