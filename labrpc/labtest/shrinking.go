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

// overtime is how long runs may go on after the budget, so that the case can still be tidied.
const overtime = 2 * time.Second

// shrinkReport gives a failure the report of a smaller run, if it can. Shrinking takes long, so
// the verdict is printed before it.
func (r *runner) shrinkReport(res *result) {
	if !res.OK && isPlain() {
		printNow(r.t, fmt.Sprintf("%s broke %q; shrinking it", r.label(), res.rule()))
	}
	err := withoutPanic(func() {
		if s := r.shrink(res); s != nil {
			res.addShrunk(r, s)
		}
	})
	if err != nil {
		res.notShrunk(r, err)
	}
}

// notShrunk says why shrinking has failed.
func (res *result) notShrunk(r *runner, err error) {
	if res.Report == nil { // the scenario had to break
		r.t.Errorf("-lab.shrink: %v", err)
		return
	}
	res.add(contract.NewField(contract.ShrunkField, contract.Say("no: %v", err)))
}

// shrink makes a failure smaller, as long as the same rule is the first to break. It returns nil
// if it can't, and says so in the report if the reason is the time.
//
// -lab.budget includes the run that has failed, its trace, and the trace of the smaller run.
func (r *runner) shrink(res *result) *shrink.Result {
	budget := max(0, *flags.budget-time.Duration(res.WallNS)-2*res.tracing)
	var late atomic.Bool
	defer time.AfterFunc(budget+overtime, func() { late.Store(true) }).Stop()
	told := time.Now()
	s := shrink.Shrink(&shrink.Failure{
		Outcome: upToFirst(res.run), Playable: r.sc.Play != nil, Budget: budget,
		MayDiffer: r.suite.MayDiffer, Learners: r.suite.learners,
		Case: shrink.Case{Suite: r.suite.Name, Scenario: r.sc.Name, Package: gotest.Package(),
			Test: r.t.Name(), Seed: r.seed, Without: unwritten, Added: r.added},
		Run: func(c *shrink.Case) (o *sim.Outcome) {
			again := *r
			again.plan, again.sc = &c.Plan, abandoned(r.sc, &late)
			r.suite.onACore(func() { o = again.once("", nil).run })
			return upToFirst(o)
		},
		Progress: func(best *shrink.Case, runs int) {
			if testing.Verbose() && time.Since(told) > time.Second {
				told = time.Now()
				fmt.Fprintf(os.Stderr, "lab.shrink: %s seed=%d: %s after %d runs\n", best.Name(),
					best.Seed, best.Contents(), runs)
			}
		},
	})
	if s == nil && late.Load() && res.Failure != "" {
		res.add(contract.NewField(contract.ShrunkField,
			contract.Say("no: the time ran out (a budget of %v)", *flags.budget)))
	}
	return s
}

// upToFirst returns an outcome whose violation is the first rule that broke.
func upToFirst(o *sim.Outcome) *sim.Outcome {
	first := *o
	first.Violation = firstBroken(o.Violation)
	return &first
}

// abandoned returns a scenario whose runs end at their next event once late is true. A smaller
// case may take much longer than the failure did.
func abandoned(sc Scenario, late *atomic.Bool) Scenario {
	return watched(sc, func(w *sim.World) {
		w.OnEvent(func(sim.Event) {
			if late.Load() {
				w.Fail(sim.CheckTimeGoesOn, "the time ran out") // a check that is never shrunk
			}
		})
	})
}

// watched returns a scenario that calls watch before anything happens in a world.
func watched(sc Scenario, watch func(*sim.World)) Scenario {
	run, play := sc.Run, sc.Play
	sc.Run = func(w *sim.World) {
		watch(w)
		run(w)
	}
	if play == nil {
		return sc
	}
	sc.Play = func(w *sim.World, nodes int) func(*sim.Actor, sim.Operation) {
		watch(w)
		return play(w, nodes)
	}
	return sc
}

// addShrunk replaces the report of a failure by that of the smaller one: its text, trace and page
// are of one run, which the case repeats. Only what the first broken rule led to is of the whole
// run.
func (res *result) addShrunk(r *runner, s *shrink.Result) {
	dir := traceDir()
	file, err := saveCase(s.Case, dir)
	if err != nil {
		res.notShrunk(r, err)
		return
	}
	small := *r
	small.again = replayCommand(r.t.Name(), file)
	told, traced := small.follow(s.Case, dir)
	story := told.end(traced)
	res.Shrunk = &contract.Shrunk{
		Story: story.Text(nil), What: s.Outcome.Violation.Text, File: file,
		Digest: s.Case.Digest, Played: s.Case.Played,
		FaultsBefore: s.FaultsBefore, OpsBefore: s.OpsBefore, Faults: s.Faults, Ops: s.Ops,
		Sizes: s.Sizes, Runs: s.Runs, Took: s.Took, Stopped: s.Stopped,
	}
	first, whole := *s.Outcome.Violation, *res.violation
	first.At, first.Last, first.Under = 0, nil, nil // the story tells these
	first.Failure.Errors, first.Failure.Mistakes = whole.Failure.Errors, whole.Failure.Mistakes
	if first.Failure.Locks.IsZero() {
		first.Failure.Locks = whole.Failure.Locks
	}
	if traced.Digest == s.Case.Digest {
		addTraced(&first, firstBroken(traced.violation))
	}
	brief := &first
	if whole.Earlier != nil {
		whole.Earlier = &first
		whole.Failure.What = contract.Say("(in the whole run) %s", whole.Failure.What)
		brief = &whole
	}
	ev := evidence{again: small.again, whole: res.evidence.again, trace: res.evidence.trace}
	if res.evidence.page != "" {
		ev.page = show(ev.trace)
	}
	res.fail(r, brief, ev)
	res.add(contract.NewField(contract.ShrunkField, contract.Say("%s", s)), story)
}
