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

// Confirm checks that the first failure of each group is reproducible, in at most jobs concurrent
// processes. It adds a warning to each failure that cannot be reproduced.
//
// It reruns only one frozen run (a run whose virtual time stopped advancing), because a freeze is
// detected only after a long timeout.
func Confirm(ctx context.Context, groups []runner.Group, jobs int, out screen.Screen) {
	if len(groups) == 0 || ctx.Err() != nil {
		return
	}
	meter := progress.StartTask(out, out.Say("running %s again", number.Failures(len(groups))))
	defer meter.Stop()

	var workers errgroup.Group
	workers.SetLimit(jobs)
	reranFrozen := false
	for _, group := range groups {
		failure := group[0]
		if failure.Frozen() {
			if reranFrozen {
				continue
			}
			// An over-budget run does not count, because confirmFailure does not rerun it.
			reranFrozen = !failure.OverBudget()
		}
		workers.Go(func() error {
			confirmFailure(ctx, failure)
			return nil
		})
	}
	_ = workers.Wait() // The workers return no errors.
}

// confirmFailure reruns a failed seed in a new process, and then its shrunk (minimized) case if
// there is one. If a rerun does not fail in the same way, it adds a warning to the report.
func confirmFailure(ctx context.Context, f runner.FailedSeed) {
	defer recoverIntoReport(f)

	if f.Tally.Job.Scenario.Races {
		// Scenarios that look for data races are not deterministic.
		f.ReproWarning = contract.Unrepeatable
		return
	}
	if f.Class == runner.Timeout || f.OverBudget() || f.Report().Undecided {
		return // Running out of time or memory depends on the machine, not on the seed.
	}

	// A rerun that diverges from the original run might never end.
	const (
		baseTimeout = 2 * time.Minute
		maxSlowdown = 10
	)
	ctx, cancel := context.WithTimeout(ctx, baseTimeout+maxSlowdown*f.Tally.Wall)
	defer cancel()

	warning, err := rerunAndCompare(ctx, f)
	if err != nil {
		f.ReproWarning = contract.Say("lab could not check that this failure comes back: %v", err)
	} else if !warning.IsZero() {
		f.ReproWarning = warning
	}
}

// rerunAndCompare does the reruns for [confirmFailure]. It returns a warning about the first rerun
// that differs, or the zero Message if none differs.
func rerunAndCompare(ctx context.Context, f runner.FailedSeed) (contract.Message, error) {
	test := f.Tally.Job.Scenario.Test
	binary := f.Tally.Job.Binary
	binary.TraceDir = os.DevNull

	result, outcome, err := binary.RunSeed(ctx, test, f.Seed)
	if err != nil {
		return contract.Message{}, err
	}
	if diff := describeDifference(f.Failure, f.Digest, result, outcome); !diff.IsZero() {
		return nondeterminismWarning(contract.Say("the seed"), diff), nil
	}
	if f.Shrunk == nil {
		return contract.Message{}, nil
	}

	result, outcome, err = binary.Replay(ctx, test, f.Shrunk.File)
	if err != nil {
		return contract.Message{}, err
	}
	if diff := describeDifference(f.Failure, f.Shrunk.Digest, result, outcome); !diff.IsZero() {
		return nondeterminismWarning(contract.Say("the shrunk case"), diff), nil
	}
	return contract.Message{}, nil
}

// nondeterminismWarning returns the warning that rerunning subject (the seed or the shrunk case)
// gave a different result.
func nondeterminismWarning(subject, difference contract.Message) contract.Message {
	return contract.Say("the history differs: in a new process, %s %s. "+
		"See \"Limits\" in main/docs/reference/determinism.md", subject, difference)
}

// describeDifference says how a rerun differs from the original failure, or returns the zero
// Message if it does not differ. wantDigest is the hash of the original run's events. It can be ""
// in a stored result, and is then not compared. outcome describes how the rerun's process ended.
func describeDifference(original *runner.Failure, wantDigest string, rerun testbin.Result,
	outcome testbin.Outcome) contract.Message {
	var noDifference contract.Message

	rerunDied := outcome.Reported == 0
	if rerunDied {
		if original.ProcessDied() {
			return noDifference
		}
		return contract.Say("ended the process")
	}

	if rerun.OK {
		if original.Class == runner.Exit && outcome.ExitErr != nil {
			return noDifference // Both times, the process failed after the seed had passed.
		}
		return contract.Say("passed")
	}

	// A run can fail several checks, and a shrunk case ends soon after the first of them. So it is
	// enough if either the first or the last failed check is the same.
	sameFirstCheck := runner.FailureOf(rerun).FirstCheck() == original.FirstCheck()
	sameLastCheck := rerun.Check == original.Check
	if !sameFirstCheck && !sameLastCheck {
		return contract.Say("failed the check %q", rerun.Check)
	}
	if wantDigest != "" && rerun.Digest != wantDigest {
		return contract.Say("failed the same check after other events")
	}
	return noDifference
}
