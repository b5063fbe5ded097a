package lastrun

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"6.824/main/lab/internal/run/runner"
)

// rounds times a scenario's usual number of seeds takes weeks. The runner keeps the proportions.
const rounds = 100_000

// A Search tries new seeds for some time.
type Search struct {
	For   time.Duration
	First int64 // the first new seed; 0 means where the last search ended
	Seeds int   // new seeds per scenario, at most; 0 means no limit
	// Retry is called for each seed that failed last time, before any runs.
	Retry func(runner.Job)
	// Unsaved is why the next search will not know of this one; nil if it will.
	Unsaved error
}

// Run is [runner.Run] with other seeds than the plan's: first those that failed last time, which
// run to their end, then new ones until the time is over. It uses opt.Record itself.
func (s *Search) Run(ctx context.Context, plan []runner.Job,
	opt runner.Options) ([]*runner.Tally, error) {
	timed, cancel := context.WithTimeout(ctx, s.For)
	defer cancel()
	failed := slices.Clone(plan)
	fresh := slices.Clone(plan)
	next := make([]int64, len(plan))
	for i, job := range plan {
		r := load(job)
		failed[i].First, failed[i].Seeds = r.Failed, 0
		if r.Failed > 0 {
			failed[i].Seeds = 1
			s.Retry(failed[i])
		}
		fresh[i].First = cmp.Or(s.First, max(r.Next, r.Failed+1, 1))
		fresh[i].Seeds = cmp.Or(s.Seeds, rounds*max(job.Scenario.Seeds, 1))
	}
	opt.Record = nil
	retried, err := runner.Run(ctx, failed, opt)
	unmodelled, voided := errors.AsType[*runner.UnmodelledError](err)
	if err != nil && ctx.Err() == nil && !voided {
		return retried, err
	}
	for i, t := range retried {
		if t.Stopped || (voided && unmodelled.Voids(t)) {
			fresh[i].Seeds = 0
		}
	}
	opt.Record = func(i int, p runner.Part) error {
		next[i] = max(next[i], p.From+int64(p.Done))
		return nil
	}
	tallies, err := runner.Run(timed, fresh, opt)
	if errors.Is(err, context.DeadlineExceeded) {
		err = ctx.Err()
	}
	if voided && (err == nil || ctx.Err() != nil) {
		err = unmodelled
	}
	failedFast := opt.FailFast && (runner.AnyFailed(retried) || runner.AnyFailed(tallies))
	for i, t := range tallies {
		r := load(t.Job)
		r.Next = max(r.Next, next[i], t.Job.First+int64(t.Done))
		t.Add(retried[i].Sums)
		if t.First != nil {
			r.Failed = t.First.Seed
		} else if retried[i].Done > 0 {
			r.Failed = 0
		}
		t.Job.Seeds = max(t.Done, 1)
		t.Cut = failedFast && t.Failed == 0
		t.Searched = true
		s.Unsaved = cmp.Or(s.Unsaved, save(t.Job, r))
	}
	return tallies, err
}
