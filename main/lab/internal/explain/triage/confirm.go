package triage

import (
	"context"
	"os"
	"time"

	"golang.org/x/sync/errgroup"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/number"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// Confirm checks that the commands in the groups' reports repeat their failures. It checks only one
// frozen run, since the kit takes long to decide that a run is frozen.
func Confirm(ctx context.Context, groups []runner.Group, jobs int, out screen.Screen) {
	if len(groups) == 0 || ctx.Err() != nil {
		return
	}
	defer progress.Doing(out, out.Say("running %s again", number.Failures(len(groups)))).Stop()
	var workers errgroup.Group
	workers.SetLimit(jobs)
	froze := false
	for _, g := range groups {
		if !froze || !g[0].Frozen() {
			workers.Go(func() error { confirm(ctx, g[0]); return nil })
		}
		froze = froze || (g[0].Frozen() && !g[0].OverBudget())
	}
	_ = workers.Wait()
}

// confirm runs a failure in a new process, and its shrunk case in another. If one of them does not
// repeat, it sets the failure's Doubt.
func confirm(ctx context.Context, failed runner.FailedSeed) {
	defer survive(failed)
	f, t := failed.Failure, failed.Tally
	b, test := t.Job.Binary, t.Job.Scenario.Test
	if t.Job.Scenario.Races {
		f.Doubt = contract.Unrepeatable
		return
	}
	if f.Class == runner.Late || f.OverBudget() || f.Report().Undecided {
		return // no seed reproduces a limit of the machine
	}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute+10*t.Wall) // another history may not end
	defer cancel()
	b.Traces = os.DevNull
	res, out, err := b.RunSeed(ctx, test, f.Seed)
	what := contract.Say("the seed")
	how := difference(f, f.Digest, res, out)
	if err == nil && how.IsZero() && f.Shrunk != nil {
		res, out, err = b.Replay(ctx, test, f.Shrunk.File)
		what, how = contract.Say("the shrunk case"), difference(f, f.Shrunk.Digest, res, out)
	}
	switch {
	case err != nil:
		f.Doubt = contract.Say("lab could not check that this failure comes back: %v", err)
	case !how.IsZero():
		f.Doubt = contract.Say("the history differs: in a new process, %s %s. "+
			"See \"Limits\" in main/docs/reference/determinism.md", what, how)
	}
}

// difference says how a second run differs from a failure with a digest, if it does.
func difference(f *runner.Failure, digest string, res testbin.Result,
	out testbin.Outcome) (how contract.Message) {
	died := out.Reported == 0
	switch {
	case died && f.Died():
	case died:
		return contract.Say("ended the process")
	case res.OK && f.Class == runner.Exit && out.Exit != nil: // the test failed after its runs
	case res.OK:
		return contract.Say("passed")
	case res.Check != f.Check && runner.FailureOf(res).Rule() != f.Rule():
		// A shrunk case ends soon after its first rule, so only that must be the same.
		return contract.Say("failed the check %q", res.Check)
	case digest != "" && res.Digest != digest: // a stored result may have none
		return contract.Say("failed the same check after other events")
	}
	return how
}
