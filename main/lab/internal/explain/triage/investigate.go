package triage

import (
	"context"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// Options selects the optional steps of [Explainer.Investigate].
type Options struct {
	// Shrink, if not nil, reduces the failing run to a minimal case.
	Shrink *testbin.ShrinkOptions
	// Confirm checks that the failure can be reproduced in a new process.
	Confirm bool
	// NoHints leaves out the hints, regardless of [Explainer.HintLevel].
	NoHints bool
}

// Investigate adds a headline, evidence from the trace, and hints to the report of a failure, and
// runs the steps selected by opts. It shows its progress on out. It may rerun the failed seed
// several times. Once ctx is done, it skips the steps that need a rerun.
func (e *Explainer) Investigate(ctx context.Context, f runner.FailedSeed, opts Options,
	out screen.Screen) {
	defer recoverIntoReport(f)

	scenario := f.Tally.Job.Scenario
	e.addHeadline(ctx, scenario.Suite, f.Failure)
	if scenario.Races {
		// Scenarios that look for data races are not deterministic.
		f.ReproWarning = contract.Unrepeatable
	}
	if opts.Shrink != nil && canRerun(ctx, f) {
		runRecovering(f, func() { shrink(ctx, f, *opts.Shrink, out) })
	}

	meter := progress.StartTask(out, out.Say("examining the failure of %s", scenario.Name))
	defer meter.Stop()

	if canRerun(ctx, f) {
		runRecovering(f, func() { retraceCrash(ctx, f) })
		runRecovering(f, func() { retraceWithoutRaceDetector(ctx, f) })
		runRecovering(f, func() { e.addEvidence(ctx, f) })
	}
	addEarlierLabNote(f)
	if opts.Confirm && canRerun(ctx, f) {
		confirmFailure(ctx, f)
	}
	if !opts.NoHints {
		e.addHints(ctx, scenario, f.Failure)
	}
}

// canRerun reports whether rerunning a failure can reveal anything. A run that timed out would
// time out again, and a scenario that looks for data races records no trace.
func canRerun(ctx context.Context, f runner.FailedSeed) bool {
	timedOut := f.Class == runner.Timeout
	return ctx.Err() == nil && !timedOut && !f.Tally.Job.Scenario.Races
}
