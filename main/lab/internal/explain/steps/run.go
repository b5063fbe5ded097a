package steps

import (
	"context"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/syllabus"
	"6.824/main/lab/internal/learn/skeleton"
	"6.824/main/lab/internal/run/lastrun"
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

// Memory is what the previous run has left behind.
type Memory struct {
	lastrun.Steps
	FailedSeed func(runner.Job) int64 // a seed that failed in it, or 0
}

// Record returns what the next run needs to know about the steps.
func (p *Progress) Record() lastrun.Steps {
	record := lastrun.Steps{Position: len(p.steps)}
	next := p.nextStep()
	for i, s := range p.steps {
		if s.state == passed || s.state == passedBefore {
			record.Green = append(record.Green, i)
		} else if s == next {
			record.Position = i
		}
	}
	return record
}

// Run runs the jobs of [Progress.Plan] step by step, and sets the state of each step. It begins
// with the step that the learner is working on, goes on with the earlier ones and then the later
// ones, and ends with the first step that fails. When a step is not implemented, Run skips the
// rest of that part, and all later parts that the learner has not started. Jobs that belong to no
// step run last.
func (p *Progress) Run(ctx context.Context, plan []runner.Job, inAssignment func(runner.Job) bool,
	last Memory, opts runner.Options) ([]*runner.Tally, error) {
	r := &planRunner{progress: p, plan: slices.Clone(plan), inAssignment: inAssignment,
		opts: opts, results: map[int]*runner.Tally{}}
	position := min(max(last.Position, 0), len(p.steps))
	if i := slices.IndexFunc(p.steps[:position], (*step).needsUnimplementedFeature); i >= 0 {
		position = i // The learner has taken a feature out again.
	}
	for i, s := range p.steps {
		if slices.Contains(last.Green, i) && !s.needsUnimplementedFeature() {
			s.state = passedBefore
		}
	}

	if position == len(p.steps) || !p.steps[position].needsUnimplementedFeature() {
		if err := r.resume(ctx, position, last); err != nil || p.hasFailed() {
			return r.tallies, err
		}
	}

	var blockedPart *skeleton.Part // the latest part whose remaining steps are skipped
	for i, s := range p.steps {
		if blockedPart != nil && (s.part == blockedPart || !p.isStarted(s.part)) {
			s.state = notRun
			continue
		}
		if s.needsUnimplementedFeature() {
			s.state = unimplemented
		} else if err := r.runStep(ctx, i); err != nil || p.hasFailed() {
			return r.tallies, err
		}
		if s.state != passed && s.state != inconclusive {
			blockedPart = s.part
		}
	}

	// Run the remaining jobs. If steps were skipped, run only the learner's additional suites.
	_, err := r.run(ctx, func(job runner.Job) bool {
		return blockedPart == nil || !inAssignment(job)
	})
	return r.tallies, err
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

// A planRunner runs selected jobs of a plan. It runs each job at most once, even if several steps
// need the job.
type planRunner struct {
	progress     *Progress
	plan         []runner.Job
	inAssignment func(runner.Job) bool
	opts         runner.Options

	results map[int]*runner.Tally // results of finished jobs, keyed by index in plan
	tallies []*runner.Tally       // the same, in the order in which they ran
}

// belongsTo reports whether job is one of the jobs of s.
func (r *planRunner) belongsTo(s *step, job runner.Job) bool {
	return r.inAssignment(job) && s.needsJob(job)
}

// resume runs what is most likely to fail: the seeds that last failed in the step at position, and
// then that step. If all steps were green, an edit may have broken any of them, so it runs one
// seed of each scenario.
func (r *planRunner) resume(ctx context.Context, position int, last Memory) error {
	p := r.progress
	if position < len(p.steps) {
		err := r.trySeeds(ctx, p.steps[position], last.FailedSeed)
		if err != nil || p.hasFailed() {
			return err
		}
		return r.runStep(ctx, position)
	}
	if r.opts.RaceFirstSeedOnly {
		return nil // These seeds are the slow ones, and would run twice.
	}
	for _, s := range p.steps {
		err := r.trySeeds(ctx, s, func(job runner.Job) int64 { return job.FirstSeed })
		if err != nil || p.hasFailed() {
			return err
		}
	}
	return nil
}

// trySeeds runs one seed of each job of s for which seedOf is not 0. At the first failure it
// stops, and marks s as failed. A seed that passes does not run again.
func (r *planRunner) trySeeds(ctx context.Context, s *step, seedOf func(runner.Job) int64) error {
	singleSeeds := slices.Clone(r.plan)
	var indices []int
	for i, job := range r.plan {
		if r.belongsTo(s, job) && job.PriorResults == nil && seedOf(job) > 0 {
			singleSeeds[i].FirstSeed, singleSeeds[i].Seeds = seedOf(job), 1
			indices = append(indices, i)
		}
	}

	opts := r.opts
	opts.FailFast = true
	opts.Record = func(i int, batch runner.BatchResult) error {
		job := &r.plan[i]
		offset := batch.FirstSeed - job.FirstSeed
		// With -race, a job's first seed decides which build its other seeds get.
		if 0 <= offset && offset < int64(job.Seeds) && !opts.RaceFirstSeedOnly {
			job.PriorResults = []runner.BatchResult{batch}
		}
		return nil
	}
	tallies, err := runSubset(ctx, singleSeeds, indices, opts)
	if runner.AnyFailed(tallies) {
		r.tallies = slices.DeleteFunc(tallies,
			func(tally *runner.Tally) bool { return tally.Done == 0 })
		s.state, s.tallies = failed, r.tallies
	}
	return err
}

// runStep runs the step at index, and sets its state.
func (r *planRunner) runStep(ctx context.Context, index int) (err error) {
	s := r.progress.steps[index]
	s.tallies, err = r.run(ctx, func(job runner.Job) bool { return r.belongsTo(s, job) })
	s.state = r.progress.evaluateStep(index, s.tallies)
	return err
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

	tallies, err := runSubset(ctx, r.plan, pending, r.opts)
	if err == nil {
		err = runner.RetryUnchecked(ctx, tallies, r.opts)
	}
	for i, tally := range tallies {
		r.results[pending[i]] = tally
	}
	r.tallies = append(r.tallies, tallies...)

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
