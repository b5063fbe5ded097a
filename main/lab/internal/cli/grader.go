package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"time"

	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/course"
	"6.824/main/lab/internal/gotool"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/grader"
	"6.824/main/lab/internal/handin"
	"6.824/main/lab/internal/runner"
	"6.824/main/lab/internal/suites"
	"6.824/main/lab/internal/testbin"
)

// gradeHost is the [grader.Host] that builds, shows progress and explains as lab run does.
type gradeHost struct {
	ws     *workspace
	g      *grader.Grader
	budget time.Duration // for shrinking a failure
	hints  hinter
	debug  bool                  // builds are for a debugger
	watch  atomic.Pointer[watch] // of the tests that run
	real   atomic.Bool           // these are real processes, which have no watch

	processes bool // a MapReduce is built as real processes, even if it could be simulated
}

// host returns the host through which a grader builds and runs in the workspace.
func (ws *workspace) host(g *grader.Grader) *gradeHost {
	host := &gradeHost{ws: ws, g: g}
	g.Host, g.Tool, g.Kit = host, ws.tool, ws.catalog.Root
	g.Scratch, g.Traces = ws.scratch, ws.traces
	return host
}

// grade is [grader.Grader.Class] with a progress line.
func (host *gradeHost) grade(ctx context.Context, entries []handin.Entry, done *grade.Class) (
	grade.Gradebook, []*grade.Report, error) {
	var current atomic.Int64
	start := time.Now()
	meter := progress.Start(host.ws.out, func(int) string {
		facts := []string{clock(time.Since(start))}
		if i := current.Load(); len(entries) > 1 {
			facts = append(facts, fmt.Sprintf("%d/%d submissions", i, len(entries)),
				entries[i].Name)
		}
		return strings.Join(append(facts, host.doing()), " · ")
	})
	defer meter.Stop()
	return host.g.Class(ctx, entries, done, func(i int) {
		current.Store(int64(i))
		host.beginBuild()
	})
}

// doing returns the end of the progress line.
func (host *gradeHost) doing() string {
	if w := host.watch.Load(); w != nil {
		return w.facts()
	} else if host.real.Load() {
		return "running mr as real processes"
	}
	return "building"
}

// beginBuild forgets the tests that ran last.
func (host *gradeHost) beginBuild() {
	host.watch.Store(nil)
	host.real.Store(false)
}

func (host *gradeHost) Build(ctx context.Context, t grader.Target) (*grader.Built, error) {
	host.beginBuild()
	built, ws := &grader.Built{}, *host.ws
	ws.out, ws.note, ws.tool = screen.Plain(io.Discard), &built.Note, ws.tool.InWritten(t.Dir)
	ws.scratch, ws.traces = t.Scratch, t.Traces
	ws.memory, ws.contained = host.g.Memory<<20, host.g.Contained
	opt := gotool.BuildOptions{Race: host.g.Race, Debug: host.debug}
	var o *opened
	err := error(&needsProcesses{why: cmp.Or(t.Processes, "-processes asks for that")})
	if !host.processes && t.Processes == "" {
		o, err = ws.openTarget(ctx, t, opt)
	}
	if real, ok := errors.AsType[*needsProcesses](err); ok {
		built.Processes, built.Note = real.why, ""
		o, err = ws.openProcesses(ctx, t, opt)
	}
	if err != nil {
		return nil, err
	}
	host.real.Store(built.Processes != "")
	built.Binary, built.Scenarios = o.binary, o.scenarios
	built.Binary.Flags = append(o.binary.Flags, mutantPatience)
	return built, nil
}

func (ws *workspace) openTarget(ctx context.Context, t grader.Target, opt gotool.BuildOptions) (
	*opened, error) {
	if t.Repo != nil {
		all, err := ws.openCourse(ctx, t.Repo, []string{t.Lab}, opt)
		if err != nil {
			return nil, err
		}
		return all[0], nil
	}
	return ws.build(ctx, 0,
		suites.Suite{Name: t.Lab, ImportPath: course.ModulePath(t.Dir), Dir: t.Dir}, opt)
}

// openProcesses builds a target's MapReduce as real processes, where the grader checks its
// imports.
func (ws *workspace) openProcesses(ctx context.Context, t grader.Target, opt gotool.BuildOptions) (
	*opened, error) {
	p, err := ws.buildProcesses(ctx, t.Repo, t.Dir, opt.Race)
	if err != nil {
		return nil, err
	}
	p.binary.Memory, p.binary.Contained, p.binary.Scratch = ws.memory, ws.contained, ws.scratch
	return &opened{binary: p.binary, scenarios: []testbin.Scenario{{Test: p.test}}}, nil
}

func (host *gradeHost) Watch(parts string, plan []runner.Job, opt *runner.Options) {
	w := newWatch(plan)
	w.parts, opt.Clock = parts, &w.clock
	opt.Notify = func(_ int, before, after runner.Snapshot) { w.update(before, after) }
	host.watch.Store(w)
}

func (host *gradeHost) Explain(ctx context.Context, t *runner.Tally) {
	if f := t.First; f.Class != runner.Late { // a rerun would exceed the time limit again
		ctx, cancel := context.WithTimeout(ctx, host.g.Limit+host.budget)
		defer cancel()
		if host.budget > 0 {
			shrink(ctx, t, testbin.ShrinkOptions{Budget: host.budget}, screen.Plain(io.Discard))
		}
		addFields(ctx, t)
		if f.Shrunk == nil { // a story has its own bound, and its end matters most
			f.Text = grader.Beginning(f.Text)
		}
		traceDeath(ctx, t)
		if confirm(ctx, t); f.Doubt != "" {
			f.Text = strings.TrimSpace(f.Text) + "\n  note    " + f.Doubt
		}
	}
	sc, f := t.Job.Scenario, t.First
	hint := host.hints.on(sc.Suite, sc.Name, f)
	f.Text = strings.TrimRight(strings.TrimRight(f.Text, "\n")+"\n"+hint, "\n")
}
