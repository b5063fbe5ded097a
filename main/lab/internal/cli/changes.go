package cli

import (
	"cmp"
	"context"
	"slices"
	"time"

	"6.824/main/internal/progress"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/run/lastrun"
	"6.824/main/lab/internal/run/runner"
)

// compareWithLastRun finds out what has changed, and checks what seems to be fixed.
func (r *seedRun) compareWithLastRun(ctx context.Context) lastrun.Changes {
	recheck := &lastrun.Recheck{Workers: r.jobs, CPU: 20 * time.Second}
	switch {
	case r.fixedSeeds() || ctx.Err() != nil:
		recheck = nil
	case r.limit > 0: // the time is used up
		recheck.CPU = 0
	case runner.AnyFailed(r.tallies): // the reader is waiting for a report
		recheck.CPU = 3 * time.Second
	}
	defer progress.Doing(r.out, r.out.Say("comparing with the last run")).Stop()
	return lastrun.Compare(ctx, r.tallies, recheck)
}

// headlines puts the changes since the last run into words.
func (r *seedRun) headlines(ctx context.Context, c lastrun.Changes) report.Changes {
	headline := func(rule lastrun.Rule) string {
		return cmp.Or(r.explainer.Hint(ctx, rule.Suite, rule.Check).Headline,
			r.out.Say("check %s", r.out.Words.Of(rule.Check)))
	}
	inWords := func(rules []lastrun.Rule) (all []string) {
		for _, rule := range rules {
			if text := headline(rule); !slices.Contains(all, text) {
				all = append(all, text)
			}
		}
		return all
	}
	changes := report.Changes{Fixed: inWords(c.Fixed), Gone: inWords(c.Gone),
		Still: inWords(c.Still), New: inWords(c.New)}
	for _, d := range c.Doubts {
		changes.Doubts = append(changes.Doubts, report.Doubt{Seeds: d.Seeds, Before: d.Before,
			Headline: headline(d.Rule) + " (" + d.Scenario + ")"})
	}
	for _, found := range c.Relapses {
		changes.Relapses = append(changes.Relapses,
			report.Relapse{Headline: headline(found.Rule), Again: found.Again,
				Case: found.Seed == 0})
	}
	return changes
}
