// Package shrink minimizes a failing run. It removes faults, client operations and machines, and
// weakens what remains, for as long as the same check still fails. The result is a [Case], which
// is saved as a small text file that can be edited and run again. This package is not a stable
// API.
package shrink

import (
	"fmt"
	"slices"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

// Failure is the input of [Shrink]: a failing run, and the means to run variants of it.
type Failure struct {
	*sim.Outcome
	// Case identifies the run. Its Plan is ignored.
	Case Case
	// Playable reports whether the scenario can replay client operations from a list. If it can,
	// Shrink tries to produce a played case: a [Case] that lists all faults and operations, and
	// does not run the scenario's own code.
	Playable bool
	// MayDiffer reports that two runs of one seed may behave differently. A candidate case is then
	// run several times before it counts as passing.
	MayDiffer bool
	// Learners reports that the code was written for the course, which never requires a cluster of
	// fewer than three servers. Each replica group then keeps three servers or is removed
	// entirely.
	Learners bool

	// Run runs a case. It is called concurrently.
	Run func(*Case) *sim.Outcome
	// Budget is the real time that shrinking may take.
	Budget time.Duration
	// Progress, if not nil, is called after each batch of runs, with the smallest failing case and
	// the number of runs so far.
	Progress func(best *Case, runs int)
}

const (
	// defaultMargin is the virtual time between a case's expected violation and the end of its
	// run, if runs are deterministic.
	defaultMargin = 10 * time.Millisecond
	// finishBudget is the extra real time, on top of Failure.Budget, for the final cleanup of the
	// case.
	finishBudget = 2 * time.Second

	// If runs are not deterministic, the initial case gets many retries. Smaller cases get only a
	// few, because a case that rarely fails is of little use.
	initialRetries   = 19
	candidateRetries = 4
)

// A shrinker holds the state of one call of [Shrink].
type shrinker struct {
	original *Failure
	deadline time.Time // real time at which the budget ends

	// requiredFaults holds the faults on which the scenario's code relies. They come first in
	// best.Faults, and are never removed. A played case has none, because it does not run the
	// scenario's code.
	requiredFaults fault.Schedule

	retries int           // number of extra runs for a candidate that passes
	margin  time.Duration // virtual time that a case may run beyond its expected violation

	best          *Case         // smallest failing case so far
	bestOutcome   *sim.Outcome  // outcome of running best
	runs          int           // number of runs so far
	lastBatchTime time.Duration // real time that the latest batch of runs took
	isOutOfTime   bool
}

// Shrink minimizes a failure within f.Budget. It returns nil if the failed check is unsuitable for
// shrinking according to [sim.Shrinkable], if the failure cannot be reproduced, or if the run hit
// its time limit and has nothing that could be removed.
func Shrink(f *Failure) *Result {
	if f.Violation == nil || !sim.Shrinkable(f.Violation.Check) {
		return nil
	}
	start := time.Now()
	original := *f // Work on a copy, because reduceStalls replaces the Outcome.
	s := &shrinker{original: &original, deadline: start.Add(f.Budget), margin: defaultMargin}

	// Stalls, which are injected delays of single goroutines, need a separate search.
	stallSearchFinished := s.reduceStalls()
	if f.MayDiffer {
		s.retries = initialRetries
		s.margin = max(original.Violation.At, time.Second)
	}
	reproduced := s.findInitialCase()
	if !reproduced {
		return nil
	}
	if f.MayDiffer {
		s.probeDeterminism()
	}
	s.shrinkToFixedPoint()

	mayHaveExtraStalls := !stallSearchFinished && len(s.bestOutcome.Stalls) > 1
	stopped := s.isOutOfTime || time.Now().After(s.deadline) || mayHaveExtraStalls
	s.finish()

	result := s.buildResult(f.Outcome)
	result.Stopped = stopped
	result.Took = time.Since(start)
	return result
}

// findInitialCase converts the original run to a case that fails in the same way, and reports
// whether it succeeded. It prefers a played case, from which more can be removed.
func (s *shrinker) findInitialCase() bool {
	// A played case ends at a fixed time, so it can never hit the time limit.
	hitTimeLimit := s.original.Violation.Check == sim.TimeLimit
	if s.original.Playable && !hitTimeLimit {
		for _, script := range s.originalScripts() {
			c := s.newCase()
			c.Played = true
			c.Nodes = len(s.original.Machines)
			c.Faults = script.Faults()
			c.Ops = script.Ops
			adopted := s.tryCase(c)
			if adopted {
				return true
			}
		}
	}

	for _, script := range s.originalScripts() {
		// Fall back to a case that runs the scenario's code. That code may rely on the faults in
		// script.Now, which began as soon as it injected them. Only the faults in script.Later,
		// which were scheduled in advance, can be removed.
		canShrink := len(script.Later) > 0 || len(s.original.Sizes) > 0
		if hitTimeLimit && !canShrink {
			return false // Running up to the time limit is slow, and would gain nothing.
		}
		s.requiredFaults = script.Now
		c := s.newCase()
		c.Faults = slices.Concat(script.Now, script.Later)
		adopted := s.tryCase(c)
		if adopted {
			return true
		}
	}
	return false
}

// originalScripts returns two versions of the original run's faults and operations. In the first,
// simultaneous items are spread a nanosecond apart to fix their order. The second has exact times.
func (s *shrinker) originalScripts() []sim.Script {
	var scripts []sim.Script
	for _, spreadApart := range []bool{true, false} {
		script := s.original.Script(spreadApart)
		script.Later = replaceStalls(script.Later, s.original.Stalls)
		scripts = append(scripts, script)
	}
	return scripts
}

// newCase returns a case without faults that ends shortly after the original violation.
func (s *shrinker) newCase() *Case {
	c := s.original.Case.Clone()
	c.Check = s.original.Violation.Check
	c.Plan = sim.Plan{Until: s.original.Violation.At + s.margin, Varied: s.original.Varied}
	return c
}

// probeDeterminism reruns the initial case to find out whether its runs really differ, and sets
// s.retries accordingly. Code that is allowed to be nondeterministic is often deterministic in
// practice. It then needs no retries, and its runs can end soon after the violation.
func (s *shrinker) probeDeterminism() {
	rerun := s.runOnce(s.best)
	if rerun.Digest != s.bestOutcome.Digest {
		s.retries = candidateRetries
		return
	}
	s.retries = 0
	s.margin = defaultMargin
	s.best.Until = s.bestOutcome.Violation.At + s.margin
}

// shrinkToFixedPoint repeats all passes until they leave the best case unchanged or time runs out.
func (s *shrinker) shrinkToFixedPoint() {
	for !s.isOutOfTime {
		before := fmt.Sprint(*s.best)
		s.reduce()
		if s.best.Played { // Otherwise the scenario's code relies on the details of its faults.
			s.simplify()
		}
		if fmt.Sprint(*s.best) == before {
			return
		}
	}
}

// finish rounds the times of the best case, and makes the case end just after its violation.
func (s *shrinker) finish() {
	s.isOutOfTime = false
	s.deadline = s.deadline.Add(finishBudget)
	if s.best.Played {
		s.roundTimes()
	}
	s.tryChange(func(c *Case) {
		c.Until = (s.bestOutcome.Violation.At + s.margin).Round(time.Millisecond)
	})

	// The case stores a digest, which is a hash of the events of its latest run. If the case now
	// ends earlier than that run did, the digest must be computed again.
	if s.best.Until > 0 && s.bestOutcome.Ended > s.best.Until {
		rerun := s.runOnce(s.best)
		if isSameViolation(rerun.Violation, s.original.Violation) {
			s.best.Digest = rerun.Digest
		}
	}
}
