package cli

import (
	"context"
	"slices"
	"time"

	"6.824/main/internal/progress"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/run/lastrun"
	"6.824/main/lab/internal/run/runner"
)

// CPU time for the additional seeds that check whether an earlier failure has really been fixed.
const (
	recheckTimeAfterPass    = 20 * time.Second
	recheckTimeAfterFailure = 3 * time.Second // shorter, because the user is waiting for a report
)

// compareWithLastRun finds the checks that have started or stopped failing since the last run, and
// records this run for the next comparison.
func (r *runCommand) compareWithLastRun(ctx context.Context) lastrun.Changes {
	meter := progress.StartTask(r.out, r.out.Say("comparing with the last run"))
	defer meter.Stop()
	return lastrun.Compare(ctx, r.tallies, r.recheckOptions(ctx))
}

// recheckOptions returns the budget for trying to reproduce earlier failures that did not occur in
// this run. Any code change can alter a seed's schedule, so a passing seed does not prove a fix.
// It returns nil, which disables the recheck, after an interrupt or with -shard or -result.
func (r *runCommand) recheckOptions(ctx context.Context) *lastrun.Recheck {
	switch {
	case r.isMergeable() || ctx.Err() != nil:
		return nil
	case r.timeLimit > 0:
		// The -for time limit has expired, so allow no CPU time for additional seeds.
		return &lastrun.Recheck{Workers: r.jobs}
	case runner.AnyFailed(r.tallies):
		return &lastrun.Recheck{Workers: r.jobs, CPUBudget: recheckTimeAfterFailure}
	default:
		return &lastrun.Recheck{Workers: r.jobs, CPUBudget: recheckTimeAfterPass}
	}
}

// describeChanges converts r.changes for printing, by replacing each check with its headline (a
// short description of its failure).
func (r *runCommand) describeChanges(ctx context.Context) report.Changes {
	changes := report.Changes{
		Fixed:        r.headlinesOf(ctx, r.changes.Fixed),
		Masked:       r.headlinesOf(ctx, r.changes.Masked),
		StillFailing: r.headlinesOf(ctx, r.changes.Persisting),
		NewlyFailing: r.headlinesOf(ctx, r.changes.New),
	}
	for _, fix := range r.changes.Unconfirmed {
		changes.UnconfirmedFixes = append(changes.UnconfirmedFixes, report.UnconfirmedFix{
			Headline:      r.headlineOf(ctx, fix.Rule) + " (" + fix.Scenario + ")",
			PassedSeeds:   fix.Seeds,
			PreviousStats: fix.Previous,
		})
	}
	for _, relapse := range r.changes.Relapses {
		changes.Relapses = append(changes.Relapses, report.Relapse{
			Headline:     r.headlineOf(ctx, relapse.Rule),
			ReproCommand: relapse.ReproCommand,
			InSavedCase:  relapse.Seed == 0, // seeds start at 1
		})
	}
	return changes
}

// headlinesOf returns the headlines of the given checks, without duplicates.
func (r *runCommand) headlinesOf(ctx context.Context, checks []lastrun.Rule) []string {
	var headlines []string
	for _, check := range checks {
		if headline := r.headlineOf(ctx, check); !slices.Contains(headlines, headline) {
			headlines = append(headlines, headline)
		}
	}
	return headlines
}

// headlineOf returns the short description of a check's failure from the suite's hints. If the
// hints have none, it returns the name of the check.
func (r *runCommand) headlineOf(ctx context.Context, id lastrun.Rule) string {
	if hint := r.explainer.Hint(ctx, id.Suite, id.Check); hint.Headline != "" {
		return hint.Headline
	}
	return r.out.Say("check %s", r.out.Words.Of(id.Check))
}
