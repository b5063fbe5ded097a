package labtest

import (
	"fmt"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/gotest"
	"6.824/labrpc/labtest/shrink"
	"6.824/labrpc/labtest/sim"
)

// Shrinking minimizes a failing run by removing faults and client requests. A case describes one
// such reduced run, and can be saved to a file and replayed.

// shrinkGracePeriod is how long runs may continue after the time limit of -lab.budget has passed.
// The shrinker uses this period to finish simplifying its best case.
const shrinkGracePeriod = 2 * time.Second

// shrinkAndReport looks for a smaller run with the same failure. If it finds one, it replaces the
// report in res. Shrinking is slow, so the failure is announced first.
func (r *runner) shrinkAndReport(res *result) {
	if !res.OK && printsReports() {
		printNow(r.t, fmt.Sprintf("%s broke %q; shrinking it", r.label(), res.firstFailedCheck()))
	}
	err := catchPanic(func() {
		shrunk := r.shrink(res)
		if shrunk != nil {
			res.useShrunkReport(r, shrunk)
		}
	})
	if err != nil {
		res.reportShrinkError(r, err)
	}
}

// reportShrinkError tells the user why shrinking failed.
func (res *result) reportShrinkError(r *runner, err error) {
	if res.Report == nil { // A violation that the scenario expects has no report.
		r.t.Errorf("-lab.shrink: %v", err)
		return
	}
	res.addFields(contract.NewField(contract.ShrunkField, contract.Say("no: %v", err)))
}

// shrink searches for a smaller run whose first violation is of the same check as in res. It
// returns nil if it finds none. If the reason is a lack of time, it says so in the report.
func (r *runner) shrink(res *result) *shrink.Result {
	// -lab.budget limits the total time spent on a failure. Subtract the time of the failed run,
	// and the time to record two traces: one of the original run and one of the shrunk run.
	budget := max(0, *flags.shrinkBudget-time.Duration(res.WallNS)-2*res.traceTime)
	var timedOut atomic.Bool
	timer := time.AfterFunc(budget+shrinkGracePeriod, func() { timedOut.Store(true) })
	defer timer.Stop()

	shrunk := shrink.Shrink(&shrink.Failure{
		Outcome:   withFirstViolation(res.outcome),
		Playable:  r.scenario.Play != nil,
		Budget:    budget,
		MayDiffer: r.suite.MayDiffer,
		Learners:  r.suite.isCourseCode,
		Case: shrink.Case{
			Suite:    r.suite.Name,
			Scenario: r.scenario.Name,
			Package:  gotest.Package(),
			Test:     r.t.Name(),
			Seed:     r.seed,
			Without:  unwrittenParts,
			Added:    r.addedFaults.WithoutFile(),
		},
		Run:      func(c *shrink.Case) *sim.Outcome { return r.runCandidate(c, &timedOut) },
		Progress: newShrinkProgressPrinter(),
	})
	if shrunk == nil && timedOut.Load() && res.Failure != "" {
		res.addFields(contract.NewField(contract.ShrunkField,
			contract.Say("no: the time ran out (a budget of %v)", *flags.shrinkBudget)))
	}
	return shrunk
}

// runCandidate runs a case that the shrinker proposes. A smaller case may take much longer than
// the original failure, so the run is canceled once timedOut is set.
func (r *runner) runCandidate(c *shrink.Case, timedOut *atomic.Bool) *sim.Outcome {
	candidate := *r
	candidate.plan = &c.Plan
	candidate.addedFaults = c.Added
	candidate.scenario = withCancellation(r.scenario, timedOut)

	var res *result
	r.suite.withWorldSlot(func() { res = candidate.runOnce("", nil) })
	return withFirstViolation(res.outcome)
}

// newShrinkProgressPrinter returns a callback that, with -v, prints the smallest case so far at
// most once a second.
func newShrinkProgressPrinter() func(best *shrink.Case, runs int) {
	lastPrinted := time.Now()
	return func(best *shrink.Case, runs int) {
		if testing.Verbose() && time.Since(lastPrinted) > time.Second {
			lastPrinted = time.Now()
			fmt.Fprintf(os.Stderr, "lab.shrink: %s seed=%d: %s after %d runs\n",
				best.Name(), best.Seed, best.Contents(), runs)
		}
	}
}

// withFirstViolation returns a copy of outcome that has only the run's first violation.
func withFirstViolation(outcome *sim.Outcome) *sim.Outcome {
	trimmed := *outcome
	trimmed.Violation = firstViolation(outcome.Violation)
	return &trimmed
}

// withCancellation returns a copy of sc whose runs end at the next event after canceled is set.
func withCancellation(sc Scenario, canceled *atomic.Bool) Scenario {
	return withSetup(sc, func(w *sim.World) {
		w.OnEvent(func(sim.Event) {
			if canceled.Load() {
				// Failures of this check are never shrunk, so the original failure was of another
				// check. The shrinker will therefore reject this run.
				w.FailCheck(sim.CheckTimeGoesOn, "the time ran out")
			}
		})
	})
}

// useShrunkReport saves the shrunk case, and replaces the report, the trace and the page of res by
// those of the shrunk run.
func (res *result) useShrunkReport(r *runner, shrunk *shrink.Result) {
	dir := traceDir()
	casePath, err := saveCase(shrunk.Case, dir)
	if err != nil {
		res.reportShrinkError(r, err)
		return
	}

	replayer := *r
	replayer.reproOverride = replayCommand(r.t.Name(), casePath)
	timeline, traced := replayer.runWithTimeline(shrunk.Case, dir)
	timelineField := timeline.screenful(traced)
	res.Shrunk = &contract.Shrunk{
		Story:        timelineField.Text(nil),
		What:         shrunk.Outcome.Violation.Failure.What.String(),
		File:         casePath,
		Digest:       shrunk.Case.Digest,
		Played:       shrunk.Case.Played,
		FaultsBefore: shrunk.FaultsBefore,
		OpsBefore:    shrunk.OpsBefore,
		Faults:       shrunk.Faults,
		Ops:          shrunk.Ops,
		Sizes:        shrunk.Sizes,
		Runs:         shrunk.Runs,
		Took:         shrunk.Took,
		Stopped:      shrunk.Stopped,
	}

	ev := evidence{
		command:         replayer.reproOverride,
		unshrunkCommand: res.evidence.command,
		tracePath:       res.evidence.tracePath, // The shrunk run has overwritten this file.
	}
	if res.evidence.pagePath != "" {
		ev.pagePath = renderPage(ev.tracePath)
	}
	res.fail(r, shrunkViolation(*res.violation, shrunk, traced), ev)
	res.addFields(contract.NewField(contract.ShrunkField, contract.Say("%s", shrunk)),
		timelineField)
}

// shrunkViolation returns the violation to report after shrinking. traced is a traced run of the
// shrunk case. If the original run continued to a second violation, the result is that second
// violation, with the shrunk violation in its field Earlier.
func shrunkViolation(original sim.Violation, shrunk *shrink.Result,
	traced *result) *sim.Violation {
	// Omit the time, the last events and the active faults, which the report's timeline shows.
	first := *shrunk.Outcome.Violation
	first.At = 0
	first.Last = nil
	first.Under = nil

	// Keep the original run's diagnostics on misused RPCs and on long waits for locks.
	first.Failure.Errors = original.Failure.Errors
	first.Failure.Mistakes = original.Failure.Mistakes
	if first.Failure.Locks.IsZero() {
		first.Failure.Locks = original.Failure.Locks
	}
	if traced.Digest == shrunk.Case.Digest {
		copyTracedDetails(&first, firstViolation(traced.violation))
	}
	if original.Earlier == nil {
		return &first
	}

	original.Earlier = &first
	original.Failure.What = contract.Say("(in the whole run) %s", original.Failure.What)
	return &original
}
