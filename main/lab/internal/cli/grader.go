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

// gradeHost is the [grader.Host] that builds, shows progress and explains as lab run does.
type gradeHost struct {
	builder *workspace.Host
	ws      *workspace.Workspace
	g       *grader.Grader
	budget  time.Duration // for shrinking a failure
	hints   *triage.Explainer
	reader  screen.Screen // has the language of the reports, which name lab plainly

	watch   atomic.Pointer[watch]             // of the tests that run
	real    atomic.Bool                       // these are real processes, which have no watch
	failure atomic.Pointer[runner.FailedSeed] // that is being explained
}

// newGradeHost makes a grader build and run in the workspace, and returns the grader's new host.
func newGradeHost(ws *workspace.Workspace, g *grader.Grader) *gradeHost {
	host := &gradeHost{builder: ws.Host(g), ws: ws, g: g}
	g.Host = host
	return host
}

// grade is [grader.Grader.Class] with a progress line.
func (host *gradeHost) grade(ctx context.Context, entries []handin.Entry, done *grade.Class) (
	grade.Gradebook, []*grade.Report, error) {
	var current atomic.Int64
	start := time.Now()
	meter := progress.Start(host.ws.Out, func(int) string {
		facts := []string{number.Clock(time.Since(start))}
		if i := current.Load(); len(entries) > 1 {
			facts = append(facts, host.ws.Out.Say("%d/%d submissions", i, len(entries)),
				entries[i].Name)
		}
		return progress.Join(append(facts, host.doing())...)
	})
	defer meter.Stop()
	return host.g.Class(ctx, entries, done, func(i int) {
		current.Store(int64(i))
		host.beginBuild()
	})
}

// doing returns the end of the progress line.
func (host *gradeHost) doing() string {
	out := host.ws.Out
	if f := host.failure.Load(); f != nil {
		return out.Say("examining the failure of %s", f.Tally.Job.Scenario.Name)
	} else if w := host.watch.Load(); w != nil {
		return w.facts()
	} else if host.real.Load() {
		return out.Say("running mr as real processes")
	}
	return progress.Join(out.Say("building"), host.ws.Compiling())
}

// beginBuild forgets the tests that ran last.
func (host *gradeHost) beginBuild() {
	host.watch.Store(nil)
	host.real.Store(false)
}

func (host *gradeHost) Build(ctx context.Context, t grader.Target) (*grader.Built, error) {
	host.beginBuild()
	built, err := host.builder.Build(ctx, t)
	host.real.Store(err == nil && built.Processes != "")
	return built, err
}

func (host *gradeHost) Watch(parts []string, plan []runner.Job, opt *runner.Options) {
	w := newWatch(plan, host.ws.Out)
	w.parts = w.out.Say("parts %s", strings.Join(parts, ", "))
	opt.Clock = &w.clock
	if len(parts) == 1 {
		w.parts = w.out.Say("part %s", parts[0])
	}
	opt.Notify = func(_ int, before, after runner.Snapshot) { w.update(before, after) }
	host.watch.Store(w)
}

func (host *gradeHost) Explain(ctx context.Context, f runner.FailedSeed, kept *grade.Failure) {
	host.failure.Store(&f)
	defer host.failure.Store(nil)
	ctx, cancel := context.WithTimeout(ctx, host.g.Limit+host.budget)
	defer cancel()
	opt := triage.Options{Confirm: true}
	if host.budget > 0 {
		opt.Shrink = &testbin.ShrinkOptions{Budget: host.budget}
	}
	host.hints.Investigate(ctx, f, opt, screen.Plain(io.Discard))
	kept.SetReport(report.ForGrade(host.reader, f.Failure, grader.MostLines), host.reader.Words)
}
