package cli

import (
	"context"
	"fmt"
	"slices"

	"6.824/main/lab/internal/runner"
	"6.824/main/lab/internal/testbin"
	"6.824/main/lab/internal/workspace"
)

// report investigates the failures of a run whose seeds have ended, and prints the verdict.
func (r *seedRun) report(ctx context.Context) error {
	tallies, ws, sh, out := r.tallies, r.ws, r.shard, r.out
	inFull, named := 1, 1+maxGists
	if r.verbose {
		inFull, named = maxReports, len(tallies)
	}
	hinter := r.hint.hinter(ctx, ws.Catalog)
	hinter.diagnose(ctx, tallies)
	if r.shrink {
		n := inFull
		if r.save {
			n = maxReports
		}
		for _, t := range reported(tallies, n) {
			shrink(ctx, t, testbin.ShrinkOptions{Budget: r.budget, Save: r.save}, out)
		}
	}
	if ctx.Err() == nil {
		for _, t := range reported(tallies, inFull) {
			traceDeath(ctx, t)
			addFields(ctx, t)
		}
		confirmAll(ctx, reported(tallies, named), r.jobs, out)
	}
	for _, t := range reported(tallies, inFull) {
		t.First.Hint = hinter.on(t.Job.Scenario.Suite, t.Job.Scenario.Name, t.First)
	}
	var asProcesses processVerdict
	if r.allowsProcesses && !sh.stopped && ctx.Err() == nil {
		asProcesses = r.catchUp(ctx)
	}
	notRun := func(t *runner.Tally) bool { return t.Done == 0 }
	v := verdict{tallies: tallies, skipped: slices.Concat(r.skipped, ws.Skipped), took: r.took,
		interrupted: ctx.Err() != nil, race: r.race, notes: r.notes, stopped: sh.stopped,
		hung: sh.hung, partial: r.limit > 0 && slices.ContainsFunc(tallies, notRun),
		short: !r.verbose, users: !areReferences(r.all), gaps: workspace.Gaps(r.all, ws.Untested),
		broken: ws.Broken, processes: asProcesses}
	v.own = askOwnTests(ctx, &r.what, tallies, r.jobs, out)
	if sh.before > 0 {
		v.took = 0 // a part ran earlier
	}
	if r.hint.steps == 0 {
		v.tip = r.hint.tip()
	}
	if v.incomplete() != nil { // which the last line must say
		sh.print(out)
		v.print(out)
	} else {
		v.print(out)
		sh.print(out)
	}
	switch {
	case r.what.MeansOurs():
	case !v.users:
		fmt.Fprintln(out, "That was our reference, not your code: -code DIR tests yours.")
	case r.what.IsLibraryCode():
		fmt.Fprintln(out, "That was the library's code, not yours.")
	}
	return v.err()
}
