package runner

import "time"

// This file implements the [Options] that stop jobs before their last seed. While workers are
// running, the caller of any method in this file must hold scheduler.mu.

// stopAll stops every job.
func (s *scheduler) stopAll() {
	for _, state := range s.jobs {
		state.stop()
	}
}

// reachedFailureLimit reports whether a job should stop because of its own failures.
func (s *scheduler) reachedFailureLimit(tally *Tally) bool {
	if tally.TimedOut {
		return true
	}
	if s.options.MaxFailures <= 0 {
		return false
	}
	// One hanging seed is enough, since the other seeds would probably hang too.
	hangs := tally.FirstFailure != nil && tally.FirstFailure.FrozeOrTimedOut()
	return hangs || tally.CountedFailures() >= s.options.MaxFailures
}

// isOverHangBudget reports whether the binary of job has used up [Options.HangBudget].
func (s *scheduler) isOverHangBudget(job Job) bool {
	budget := s.options.HangBudget
	return budget > 0 && s.hangTime[job.Binary.Path] >= budget
}

// chargeHangTime counts cpu toward [Options.HangBudget] for the job's test binary. If that
// exhausts the budget, it stops all jobs of the binary.
func (s *scheduler) chargeHangTime(job Job, cpu time.Duration) {
	s.hangTime[job.Binary.Path] += cpu
	for _, state := range s.jobs {
		if s.isOverHangBudget(state.tally.Job) {
			state.stop()
		}
	}
}

// stopIfOverFailureBudget enforces [Options.FailureBudget]. If the job's test binary has a failure
// and has used up that much CPU time, all its jobs that have finished at least one seed are
// stopped.
func (s *scheduler) stopIfOverFailureBudget(job Job) {
	budget := s.options.FailureBudget
	if budget <= 0 {
		return
	}
	var sameBinary []*jobState
	var cpu time.Duration
	failures := 0
	for _, state := range s.jobs {
		if state.tally.Job.Binary.Path == job.Binary.Path {
			sameBinary = append(sameBinary, state)
			cpu += state.tally.CPU
			failures += state.tally.Failed
		}
	}
	if failures == 0 || cpu < budget {
		return
	}

	for _, state := range sameBinary {
		tally := state.tally
		if tally.Done > 0 && !tally.ranAllSeeds() && !tally.Stopped {
			tally.OverBudget = true
			state.stop()
		}
	}
}

// markAbortedJobs sets [Tally.Aborted] at the end of a run, for the jobs that were stopped because
// of other jobs' failures.
func (s *scheduler) markAbortedJobs(tallies []*Tally) {
	failedFast := s.options.FailFast && AnyFailed(tallies)
	for _, tally := range tallies {
		binaryHangs := s.isOverHangBudget(tally.Job)
		if binaryHangs { // Report the hang, not the failure budget, as the reason for stopping.
			tally.OverBudget = false
		}
		if failedFast || binaryHangs || tally.OverBudget {
			tally.Aborted = tally.Failed == 0 && !tally.ranAllSeeds()
		}
	}
}
