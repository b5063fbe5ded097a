package triage

import (
	"context"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// Options say how far [Explainer.Investigate] goes.
type Options struct {
	Shrink *testbin.ShrinkOptions // nil leaves the run as it is
	// Confirm checks that the report's commands repeat the failure in a new process.
	Confirm bool
	NoHints bool // leaves out those of [Explainer.Steps]
}

// Investigate completes the report of a failure, which may take several more runs. It shows its
// progress on out. Once ctx has ended, it adds only what needs no run.
func (e *Explainer) Investigate(ctx context.Context, f runner.FailedSeed, opt Options,
	out screen.Screen) {
	defer survive(f)
	sc := f.Tally.Job.Scenario
	e.addHeadline(ctx, sc.Suite, f.Failure)
	// A run that has exceeded its time limit would do so again. A search for races has no trace.
	mayRun := func() bool { return ctx.Err() == nil && f.Class != runner.Late && !sc.Races }
	if sc.Races {
		f.Doubt = contract.Unrepeatable
	}
	if opt.Shrink != nil && mayRun() {
		attempt(f, func() { shrink(ctx, f, *opt.Shrink, out) })
	}
	defer progress.Doing(out, out.Say("examining the failure of %s", sc.Name)).Stop()
	if mayRun() {
		attempt(f, func() { traceDeath(ctx, f) })
		attempt(f, func() { addFields(ctx, f) })
		attempt(f, func() { e.addEvidence(ctx, f) })
	}
	addEarlier(f)
	if opt.Confirm && mayRun() {
		confirm(ctx, f)
	}
	if !opt.NoHints {
		e.addHints(ctx, sc, f.Failure)
	}
}
