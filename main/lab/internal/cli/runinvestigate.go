package cli

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"time"

	"6.824/main/lab/internal/explain/triage"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

const (
	// maxInvestigations is the maximum number of failure causes to investigate with -v or -save.
	// Without these flags, only the first cause is investigated.
	maxInvestigations = 3

	// briefShrinkBudget is the default time for shrinking (minimizing) a failing run that gets
	// only a brief report.
	briefShrinkBudget = 5 * time.Second
	// slowCodeShrinkBudget is the default time for shrinking a failure of very slow code.
	slowCodeShrinkBudget = 20 * time.Second

	// maxExtraTraceBytes limits the total size of the traces that are converted to HTML pages for
	// the causes that were not investigated.
	maxExtraTraceBytes = 32 << 20
)

// investigationLimits returns the time for shrinking one failure, and the number of concurrent
// processes for reruns. Unless the user has set -budget, both are reduced if the code was so slow
// that the run had to be stopped. The time is reduced further if only a brief report will be
// printed, that is, without -v and -save.
func (r *runCommand) investigationLimits() (shrinkBudget time.Duration, jobs int) {
	if r.hasExplicitBudget {
		return r.shrinkBudget, r.jobs
	}

	shrinkBudget = r.shrinkBudget
	jobs = r.jobs
	ranOutOfTime := func(t *runner.Tally) bool { return t.OverBudget }
	if r.shard.stoppedByHangs || slices.ContainsFunc(r.tallies, ranOutOfTime) {
		shrinkBudget = slowCodeShrinkBudget
		jobs = 1
	}
	if !r.verbose && !r.saveCases {
		shrinkBudget = briefShrinkBudget
	}
	return shrinkBudget, jobs
}

// investigateFailures returns the run's failures, grouped by cause, with the most important cause
// first. The first failure of a group represents that cause. For the causes that the verdict will
// show, it shrinks that failure and completes its report. It also reruns the top causes, in up to
// jobs processes, to confirm that they are reproducible, tests the Raft underneath a failed
// service, and saves HTML pages.
func (r *runCommand) investigateFailures(ctx context.Context, shrinkBudget time.Duration,
	jobs int) []runner.Group {
	groups := r.explainer.Diagnose(ctx, r.tallies)
	if len(groups) == 0 {
		return nil
	}
	topGroups := groups[:min(maxInvestigations, len(groups))]
	investigated := topGroups[:1]
	if r.verbose || r.saveCases {
		investigated = topGroups
	}

	var opts triage.Options
	if r.shrink {
		opts.Shrink = &testbin.ShrinkOptions{Budget: shrinkBudget, Save: r.saveCases}
	}
	for i, group := range investigated {
		opts.NoHints = i > 0 && !r.verbose // Without -v, only the first report is printed.
		r.explainer.Investigate(ctx, group[0], opts, r.out)
		triage.EnsureCase(group[0], r.ws.Traces)
	}

	triage.Confirm(ctx, topGroups, jobs, r.out)
	if ctx.Err() == nil {
		triage.CheckUnderlyingRaft(ctx, groups[0][0], r.tallies, r.out)
	}
	r.saveFailurePages(ctx, investigated, groups[len(investigated):])
	return groups
}

// saveFailurePages saves an HTML page for each investigated cause, and for as many of the other
// causes as [maxExtraTraceBytes] allows.
func (r *runCommand) saveFailurePages(ctx context.Context, investigated, others []runner.Group) {
	const nameAfterTrace = "" // makes AddPage derive the page's path from the trace's path

	for i, group := range investigated {
		basePath := nameAfterTrace
		if i == 0 && !r.verbose {
			basePath = filepath.Join(r.ws.Traces, "report")
		}
		r.explainer.AddPage(ctx, group[0], basePath, r.out)
	}

	bytesLeft := int64(maxExtraTraceBytes)
	for _, group := range others {
		if ctx.Err() != nil {
			return
		}
		info, err := os.Stat(group[0].Report().Trace)
		if err != nil || info.Size() > bytesLeft {
			continue
		}
		bytesLeft -= info.Size()
		r.explainer.AddPage(ctx, group[0], nameAfterTrace, r.out)
	}
}
