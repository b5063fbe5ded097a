package steps

import (
	"context"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/syllabus"
	"6.824/main/lab/internal/learn/skeleton"
	"6.824/main/lab/internal/run/runner"
)

// Plan returns the jobs to pass to [Progress.Run]: the given jobs, plus a copy of a job for each
// step that must run it with the features of later parts, such as snapshots, disabled.
//
// inAssignment reports whether a job belongs to the assignment's suite, rather than to a suite
// that the learner has added to the module.
func (p *Progress) Plan(jobs []runner.Job, inAssignment func(runner.Job) bool) []runner.Job {
	plan := slices.Clone(jobs)
	for _, s := range p.steps {
		for _, job := range jobs {
			if !inAssignment(job) || !s.includes(job.Scenario) {
				continue
			}
			isPlanned := slices.ContainsFunc(plan, func(other runner.Job) bool {
				return other.Scenario == job.Scenario && s.needsJob(other)
			})
			if !isPlanned {
				job.Binary = job.Binary.WithoutFeatures(s.laterFeatures)
				plan = append(plan, job)
			}
		}
	}
	return plan
}

// needsJob reports whether job runs one of the step's scenarios with exactly the features of later
// parts disabled.
func (s *step) needsJob(job runner.Job) bool {
	return s.includes(job.Scenario) && slices.Equal(job.Binary.DisabledFeatures, s.laterFeatures)
}

// Run runs the jobs of [Progress.Plan] step by step, and sets the state of each step. When a step
// fails or is not implemented, Run skips the rest of that part, and all later parts that the
// learner has not started. Jobs that belong to no step run last, unless a step has failed.
//
// The returned tallies end with the first failed step, so that the learner is not shown the
// failures of later steps.
func (p *Progress) Run(ctx context.Context, plan []runner.Job, inAssignment func(runner.Job) bool,
	opts runner.Options) ([]*runner.Tally, error) {
	r := &planRunner{progress: p, plan: plan, opts: opts, results: map[int]*runner.Tally{}}

	var blockedPart *skeleton.Part // the latest part whose remaining steps are skipped
	for i, s := range p.steps {
		if blockedPart != nil && (s.part == blockedPart || !p.isStarted(s.part)) {
			continue
		}
		if s.needsUnimplementedFeature() {
			s.state = unimplemented
			blockedPart = s.part
			continue
		}

		tallies, err := r.run(ctx, func(job runner.Job) bool {
			return inAssignment(job) && s.needsJob(job)
		})
		s.tallies = tallies
		s.state = p.evaluateStep(i, tallies)

		// Stop after a hang. Detecting one takes a long timeout, which each later part would hit
		// again.
		if err != nil || slices.ContainsFunc(tallies, hasFrozenSeed) {
			return r.reportedTallies, err
		}
		if s.state != passed && s.state != inconclusive {
			blockedPart = s.part
		}
	}
	if p.firstStepIn(failed) != nil {
		return r.reportedTallies, nil
	}

	// Run the remaining jobs. If steps were skipped, run only the learner's additional suites.
	_, err := r.run(ctx, func(job runner.Job) bool {
		return blockedPart == nil || !inAssignment(job)
	})
	return r.reportedTallies, err
}

// isStarted reports whether part introduces a feature that the learner has implemented. It returns
// false for a part without a new feature, because work on such a part cannot be detected.
func (p *Progress) isStarted(part *skeleton.Part) bool {
	for feature, i := range p.introducedAt {
		s := p.steps[i]
		// A service gets persistence from its Raft, without any work by the learner.
		isInherited := feature == contract.Persistence &&
			syllabus.Of(s.scenarios[0].Suite).Kind != syllabus.Raft
		if s.part == part && !isInherited && !s.needsUnimplementedFeature() {
			return true
		}
	}
	return false
}

// hasFrozenSeed reports whether virtual time stopped advancing in one of the tally's seeds.
func hasFrozenSeed(tally *runner.Tally) bool {
	return tally != nil && slices.ContainsFunc(tally.Failures(), (*runner.Failure).Frozen)
}

// A planRunner runs selected jobs of a plan. It runs each job at most once, even if several steps
// need the job.
type planRunner struct {
	progress *Progress
	plan     []runner.Job
	opts     runner.Options

	results         map[int]*runner.Tally // results of finished jobs, keyed by index in plan
	reportedTallies []*runner.Tally       // results up to and including the first failed step
}

// run returns the results of the selected jobs. It first runs the ones that have not run yet.
func (r *planRunner) run(ctx context.Context,
	isSelected func(runner.Job) bool) ([]*runner.Tally, error) {
	var pending []int
	for i, job := range r.plan {
		if isSelected(job) && r.results[i] == nil {
			pending = append(pending, i)
		}
	}

	// After the first failed step, it only matters whether a step passes, not how it fails.
	afterFailure := r.progress.firstStepIn(failed) != nil
	opts := r.opts
	if afterFailure {
		opts.FailFast = true
		opts.Notify = nil
	}

	tallies, err := runSubset(ctx, r.plan, pending, opts)
	if err == nil {
		err = runner.RetryUnchecked(ctx, tallies, opts)
	}
	for i, tally := range tallies {
		r.results[pending[i]] = tally
	}
	if !afterFailure {
		r.reportedTallies = append(r.reportedTallies, tallies...)
	}

	var selected []*runner.Tally
	for i, job := range r.plan {
		if isSelected(job) {
			selected = append(selected, r.results[i])
		}
	}
	return selected, err
}

// runSubset runs the jobs of plan that have the given indices. The callbacks in opts still receive
// indices into the whole plan.
func runSubset(ctx context.Context, plan []runner.Job, indices []int,
	opts runner.Options) ([]*runner.Tally, error) {
	var jobs []runner.Job
	for _, i := range indices {
		jobs = append(jobs, plan[i])
	}

	if notify := opts.Notify; notify != nil {
		opts.Notify = func(i int, before, after runner.Snapshot) {
			notify(indices[i], before, after)
		}
	}
	if record := opts.Record; record != nil {
		opts.Record = func(i int, batch runner.BatchResult) error {
			return record(indices[i], batch)
		}
	}
	return runner.Run(ctx, jobs, opts)
}
