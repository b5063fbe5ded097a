package cli

import (
	"context"
	"io"
	"strings"
	"sync/atomic"
	"time"

	"6.824/main/internal/number"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/explain/triage"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/grade/handin"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
	"6.824/main/lab/internal/workspace/grader"
)

// gradeHost implements [grader.Host]. The grader calls it to build a submission, to show progress,
// and to explain failures, so that all three work as they do in "lab run".
type gradeHost struct {
	grader       *grader.Grader
	ws           *workspace.Workspace
	builder      *workspace.Host
	explainer    *triage.Explainer
	shrinkBudget time.Duration // time limit for minimizing a failing run; 0 disables that

	// The grader's current activity. The goroutine that draws the progress line reads these
	// fields. If none is set, the grader is building.
	currentFailure atomic.Pointer[runner.FailedSeed] // the failure that is being explained
	currentSeeds   atomic.Pointer[seedProgress]      // progress of the simulated tests
	runsProcesses  atomic.Bool                       // whether the tests run as real processes
}

// newGradeHost returns a host that builds in ws, and installs it as the host of g.
func newGradeHost(ws *workspace.Workspace, g *grader.Grader, hints *hintFlags,
	shrinkBudget time.Duration) *gradeHost {
	// Students read their feedback on their own machines, where our local paths do not exist.
	explainer := hints.newExplainer(ws.Catalog)
	explainer.OmitLocalPaths = g.FeedbackRoot != "" || g.Portable

	host := &gradeHost{
		grader:       g,
		ws:           ws,
		builder:      ws.NewHost(g),
		explainer:    explainer,
		shrinkBudget: shrinkBudget,
	}
	g.Host = host
	return host
}

// gradeAll grades the submissions while showing a progress line. It reuses the up-to-date grades
// in stored, which come from earlier runs. After an interrupt, partial holds the results of the
// unfinished submission.
func (h *gradeHost) gradeAll(ctx context.Context, submissions []handin.Entry,
	stored *grade.ClassResults) (book grade.Gradebook, partial []*grade.Report, err error) {
	var current atomic.Int64 // index of the submission that is being graded
	start := time.Now()
	meter := progress.Start(h.ws.Out, func(int) string {
		elapsed := number.Clock(time.Since(start))
		if len(submissions) <= 1 {
			return progress.Join(elapsed, h.describeActivity())
		}
		i := current.Load()
		count := h.ws.Out.Say("%d/%d submissions", i, len(submissions))
		return progress.Join(elapsed, count, submissions[i].Name, h.describeActivity())
	})
	defer meter.Stop()

	return h.grader.GradeClass(ctx, submissions, stored, func(i int) {
		current.Store(int64(i))
		h.resetActivity()
	})
}

// describeActivity returns the grader's current activity, for the progress line.
func (h *gradeHost) describeActivity() string {
	out := h.ws.Out
	if failure := h.currentFailure.Load(); failure != nil {
		return out.Say("examining the failure of %s", failure.Tally.Job.Scenario.Name)
	}
	if seeds := h.currentSeeds.Load(); seeds != nil {
		return seeds.statistics()
	}
	if h.runsProcesses.Load() {
		return out.Say("running mr as real processes")
	}
	return progress.Join(out.Say("building"), h.ws.CompileStatus())
}

// resetActivity removes the previous tests from the progress line.
func (h *gradeHost) resetActivity() {
	h.currentSeeds.Store(nil)
	h.runsProcesses.Store(false)
}

// Build builds the tests for one lab of a submission.
func (h *gradeHost) Build(ctx context.Context, target grader.Target) (*grader.BuildResult, error) {
	h.resetActivity()
	// ProcessReason is set if the code cannot be simulated and must run as real processes.
	built, err := h.builder.Build(ctx, target)
	h.runsProcesses.Store(err == nil && built.ProcessReason != "")
	return built, err
}

// Watch adds callbacks to opts so that the progress line tracks jobs. parts names the parts of the
// lab that the jobs test, such as "2A".
func (h *gradeHost) Watch(parts []string, jobs []runner.Job, opts *runner.Options) {
	out := h.ws.Out
	seeds := newSeedProgress(jobs, out)
	if len(parts) == 1 {
		seeds.label = out.Say("part %s", parts[0])
	} else {
		seeds.label = out.Say("parts %s", strings.Join(parts, ", "))
	}
	seeds.subscribe(opts)
	h.currentSeeds.Store(seeds)
}

// Explain investigates a failed seed, and stores its report in dest.
func (h *gradeHost) Explain(ctx context.Context, failure runner.FailedSeed, dest *grade.Failure) {
	h.currentFailure.Store(&failure)
	defer h.currentFailure.Store(nil)
	ctx, cancel := context.WithTimeout(ctx, h.grader.CPULimit+h.shrinkBudget)
	defer cancel()

	opts := triage.Options{Confirm: true}
	if h.shrinkBudget > 0 {
		opts.Shrink = &testbin.ShrinkOptions{Budget: h.shrinkBudget}
	}
	h.explainer.Investigate(ctx, failure, opts, screen.Plain(io.Discard))

	// Format the report for a plain screen, so that it has no colors and no local path to lab.
	plain := localize(screen.Plain(nil), h.explainer.Lang)
	dest.SetReport(report.ForGrade(plain, failure.Failure, grader.MaxOutputLines), plain.Words)
}
