package shrink

import (
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"6.824/labrpc/labtest/internal/checks"
	"6.824/labrpc/labtest/sim"
)

// This file runs candidates: simplified variants of the best case, which is the smallest failing
// [Case] so far. If a candidate still reproduces the original failure, it is adopted as the new
// best case. A case is "played" if it lists all faults and client operations. Otherwise the
// scenario's own code drives the run.

// tryChange applies change to a copy of the best case, and reports whether the copy was adopted.
func (s *shrinker) tryChange(change func(*Case)) bool {
	candidate := s.best.Clone()
	change(candidate)
	return s.tryCase(candidate)
}

// tryCase runs one candidate, and reports whether it was adopted.
func (s *shrinker) tryCase(candidate *Case) bool {
	adoptedIndex := s.tryBatch([]*Case{candidate})
	return adoptedIndex == 0
}

// tryBatch runs the candidates in parallel, adopts the first that reproduces the failure, and
// returns its index or noneFailed. If the batch is not expected to finish by the deadline,
// tryBatch runs nothing and returns outOfTime. The deadline applies only once a first case has
// been adopted.
func (s *shrinker) tryBatch(candidates []*Case) int {
	start := time.Now()
	if s.best != nil && start.Add(s.lastBatchTime).After(s.deadline) {
		s.isOutOfTime = true
	}
	if s.isOutOfTime {
		return outOfTime
	}
	outcomes := s.runInParallel(candidates)
	s.lastBatchTime = time.Since(start)

	adopted := noneFailed
	for i, candidate := range candidates {
		if s.reproduces(candidate, outcomes[i]) {
			s.adopt(candidate, outcomes[i])
			adopted = i
			break
		}
	}
	if s.original.Progress != nil && s.best != nil {
		s.original.Progress(s.best, s.runs)
	}
	return adopted
}

// adopt makes c the best case, given the failing outcome of its run.
func (s *shrinker) adopt(c *Case, outcome *sim.Outcome) {
	c.Digest = outcome.Digest
	// A played case lists all its faults and operations, so those after the violation can be
	// removed.
	if c.Played {
		c.removeAfter(outcome.Violation.At)
	}
	s.best = c
	s.bestOutcome = outcome
}

// runOnce runs c and counts the run. It must not be called concurrently.
func (s *shrinker) runOnce(c *Case) *sim.Outcome {
	s.runs++
	return s.original.Run(c)
}

// runInParallel returns the outcome of each candidate. A panic in a run is raised again on the
// calling goroutine, where the caller of Shrink can recover from it.
func (s *shrinker) runInParallel(candidates []*Case) []*sim.Outcome {
	outcomes := make([]*sim.Outcome, len(candidates))
	runs := make([]int, len(candidates))
	var group errgroup.Group
	for i, candidate := range candidates {
		group.Go(func() (err error) {
			defer func() {
				if p := recover(); p != nil {
					err = fmt.Errorf("%v", p)
				}
			}()
			outcomes[i], runs[i] = s.runWithRetries(candidate)
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		panic(err)
	}
	for _, n := range runs {
		s.runs += n
	}
	return outcomes
}

// runWithRetries runs c until it reproduces the failure, with at most s.retries extra runs. It
// returns the last outcome and the number of runs.
func (s *shrinker) runWithRetries(c *Case) (*sim.Outcome, int) {
	var previous *sim.Outcome
	for runs := 1; ; runs++ {
		outcome := s.original.Run(c)
		if runs > s.retries || s.reproduces(c, outcome) {
			return outcome, runs
		}
		// After two identical runs, a third would most likely be identical too.
		isDeterministic := previous != nil && previous.Digest == outcome.Digest
		if isDeterministic || outcome.Frozen != "" || !time.Now().Before(s.deadline) {
			return outcome, runs
		}
		previous = outcome
	}
}

// reproduces reports whether outcome, from a run of c, shows the original failure.
func (s *shrinker) reproduces(c *Case, outcome *sim.Outcome) bool {
	if !isSameViolation(outcome.Violation, s.original.Violation) {
		return false
	}
	// The remaining conditions compare c with the best case, so they do not apply to the first.
	if s.best == nil {
		return true
	}
	if c.Played {
		// Code written for the course need not work in very small replica groups.
		isCourseCode := s.original.Learners
		if isCourseCode && c.Nodes != s.best.Nodes {
			return groupsAreLargeEnough(s.original.Machines, outcome.Machines)
		}
		return true
	}

	// Here the scenario's code drives the run, and could fail merely because it expects something
	// that was removed. Two conditions rule that out. First, the run must meet the scenario's
	// quotas, which are minimum counts of events such as crashes. If the original run missed a
	// quota too, matching the original count is enough.
	for _, quota := range outcome.Quotas {
		required := min(quota.N, s.original.Counters[quota.Counter])
		if outcome.Counters[quota.Counter] < required {
			return false
		}
	}
	// Second, the violation must come no later than in the best case. This condition is waived if
	// runs are nondeterministic. It is also waived for linearizability, which is checked only when
	// the clients have finished.
	mayBeLater := s.retries > 0 || outcome.Violation.Check == checks.Linearizability
	return mayBeLater || outcome.Violation.At <= s.bestOutcome.Violation.At
}

// isSameViolation reports whether v, which may be nil, violates the same check as original. A
// panic must also come from the same line. Other details may differ: one bug can have several
// symptoms, and the symptom in a smaller run is often closer to the cause.
func isSameViolation(v, original *sim.Violation) bool {
	if v == nil || v.Check != original.Check {
		return false
	}
	if v.Failure.Undecided && !original.Failure.Undecided {
		return false // A linearizability check that timed out does not demonstrate a violation.
	}
	return panicLine(v) == panicLine(original)
}

// panicLine returns the "file:line" of the panic that v reports, or "" if there is none.
func panicLine(v *sim.Violation) string {
	excerpts := v.Failure.Code // the source code that the failure report quotes
	if v.Check != sim.NoPanic || len(excerpts) == 0 || len(excerpts[0].Lines) == 0 {
		return ""
	}
	return fmt.Sprint(excerpts[0].Lines[0].File, ":", excerpts[0].Lines[0].Line)
}
