package cli

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/explain/reach"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/explain/triage"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/run/lastrun"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// report investigates the failures of a run whose seeds have ended, and prints the verdict.
func (r *seedRun) report(ctx context.Context) error {
	tallies := r.tallies
	ws := r.ws
	sh := r.shard
	out := r.out
	budget, jobs := r.effort()
	groups := r.investigate(ctx, budget, jobs)
	lastrun.NoteCases(tallies)
	var asProcesses report.Processes
	if r.allowsProcesses && !sh.stopped && ctx.Err() == nil {
		asProcesses = r.catchUp(ctx)
	}
	notRun := func(t *runner.Tally) bool { return t.Done == 0 }
	v := report.Verdict{Tallies: tallies, Groups: groups, Took: r.took,
		Skipped: slices.Concat(r.skipped, ws.Skipped), Gaps: r.gaps(),
		Interrupted: ctx.Err() != nil, Stopped: sh.stopped, Hung: sh.hung,
		Partial: r.limit > 0 && slices.ContainsFunc(tallies, notRun),
		Race:    r.race, Notes: r.notes, Short: !r.verbose, Users: !areReferences(r.all),
		Broken: ws.Broken, Processes: asProcesses, Changes: r.headlines(ctx, r.changes)}
	v.NoCourse, v.Labs, v.Unreached = r.moduleLab() != "", r.labs(), reach.Gaps(tallies)
	if r.guide != nil {
		for _, found := range r.changes.Relapses {
			r.guide.progress.Relapse(found.Tally)
		}
		if v.Failed() {
			r.guide.progress.PrintStanding(out)
		}
		if r.changes.Relapses == nil { // or the report is not about the earliest red step
			r.guide.progress.PrintLead(out)
		}
		r.guideVerdict(&v)
	}
	r.optionally(func() { v.Own = triage.AskOwnTests(ctx, &r.what, tallies, jobs, out) })
	if sh.before > 0 {
		v.Took = 0 // a part ran earlier
	}
	r.optionally(func() {
		if r.hint.steps == 0 && r.explainer.HasHints(ctx, groups) {
			v.Tip = r.hint.tip()
		}
		v.SaveDetails(out, ws.Traces)
	})
	if v.Incomplete() != nil { // which the last line must say
		sh.print(out)
		v.Print(out)
	} else {
		v.Print(out)
		sh.print(out)
	}
	switch {
	case r.what.MeansOurs():
	case !v.Users:
		fmt.Fprintln(out, out.Say("That was our reference, not your code: -code DIR tests yours."))
	case r.what.IsLibraryCode():
		fmt.Fprintln(out, out.Say("That was the library's code, not yours."))
	}
	return v.Err()
}

// optionally calls a step that adds to the verdict, and must not take it away by a panic.
func (r *seedRun) optionally(step func()) {
	defer func() {
		if p := recover(); p != nil {
			fmt.Fprintln(r.out,
				r.out.Say("a part of this report is missing, because of a bug in lab: %v", p))
		}
	}()
	step()
}

// gaps describes what the run leaves out of the course.
func (r *seedRun) gaps() []contract.Message {
	gaps := workspace.Gaps(r.all, r.ws.Untested)
	if flag := testbin.WithoutFlag(r.what.Without); flag != "" {
		gaps = append(gaps, contract.Verbatim(strings.TrimSpace(flag)))
	}
	return gaps
}

// labs returns the suites that get a row for each part: those that have tested a whole lab or a
// whole part of a user's code.
func (r *seedRun) labs() (all []report.Lab) {
	if r.verbose || r.share.N > 1 || r.what.Own || r.what.Without != nil ||
		r.what.IsLibraryCode() || !r.what.Added.IsZero() {
		return nil
	}
	// A suite of the user's may have the name of a lab, but its scenarios then go beyond it.
	inRubric := func(sc testbin.Scenario) bool {
		return !slices.Contains([]string{"", "beyond"}, grade.OwnPart(sc))
	}
	for _, o := range r.all {
		l := report.Lab{Binary: o.Binary, Scenarios: o.Scenarios, Part: o.Part}
		if o.Conformance == "" && !o.Narrowed && slices.ContainsFunc(r.tallies, l.Has) &&
			(o.Part != "" || slices.ContainsFunc(o.Scenarios, inRubric)) {
			all = append(all, l)
		}
	}
	return all
}

// effort returns the time for shrinking a failure, and the number of processes for the
// repository's own tests. Both are smaller for code so slow that the run has been stopped.
func (r *seedRun) effort() (budget time.Duration, jobs int) {
	budget, jobs = r.budget, r.jobs
	overtime := func(t *runner.Tally) bool { return t.Overtime }
	if !r.hasBudget && (r.shard.hung || slices.ContainsFunc(r.tallies, overtime)) {
		budget = 20 * time.Second
		jobs = 1
	}
	if !r.hasBudget && !r.verbose && !r.save {
		budget = briefBudget
	}
	return budget, jobs
}

// briefBudget is the time for shrinking a failure whose story is not asked for.
const briefBudget = 5 * time.Second

// investigate groups the failures, and completes the reports of those that the verdict will show.
func (r *seedRun) investigate(ctx context.Context, budget time.Duration, jobs int) []runner.Group {
	groups := r.explainer.Diagnose(ctx, r.tallies)
	n := 1
	if r.verbose || r.save {
		n = report.MaxReports
	}
	var opt triage.Options
	if r.shrink {
		opt.Shrink = &testbin.ShrinkOptions{Budget: budget, Save: r.save}
	}
	shown := groups[:min(n, len(groups))]
	for i, g := range shown {
		opt.NoHints = i > 0 && !r.verbose
		r.explainer.Investigate(ctx, g[0], opt, r.out)
	}
	triage.Confirm(ctx, groups[:min(report.MaxReports, len(groups))], jobs, r.out)
	if len(groups) > 0 && ctx.Err() == nil {
		triage.TryRaft(ctx, groups[0][0], r.tallies, r.out)
	}
	room := int64(32 << 20) // bytes of traces, for the pages of the other causes
	for i, g := range groups {
		base := ""
		if i == 0 && !r.verbose {
			base = filepath.Join(r.ws.Traces, "report")
		} else if i >= len(shown) {
			info, err := os.Stat(g[0].Report().Trace)
			if err != nil || info.Size() > room || ctx.Err() != nil {
				continue
			}
			room -= info.Size()
		}
		r.explainer.AddPage(ctx, g[0], base, r.out)
	}
	return groups
}
