package workspace

import (
	"cmp"
	"context"
	"errors"
	"io"

	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/workspace/grader"
)

// A Host is a [grader.Host] that only builds: it shows no progress, and explains no failure.
type Host struct {
	ws        *Workspace
	g         *grader.Grader
	debug     bool // build for a debugger
	processes bool // build a MapReduce as real processes, even if it could be simulated
}

// Host makes a grader build and run in the workspace, and returns the grader's new host.
func (ws *Workspace) Host(g *grader.Grader) *Host {
	host := &Host{ws: ws, g: g}
	g.Host = host
	g.Tool = ws.Tool
	g.Kit = ws.Catalog.Root
	g.Scratch, g.Traces = ws.Scratch, ws.Traces
	return host
}

// Watch does nothing.
func (*Host) Watch([]string, []runner.Job, *runner.Options) {}

// Explain does nothing.
func (*Host) Explain(context.Context, runner.FailedSeed, *grade.Failure) {}

// Build builds the tests of a target. A MapReduce that can't be simulated is built as real
// processes.
func (host *Host) Build(ctx context.Context, t grader.Target) (*grader.Built, error) {
	built := &grader.Built{}
	ws := *host.ws
	ws.Out, ws.note, ws.Tool = screen.Plain(io.Discard), &built.Note, ws.Tool.InWritten(t.Dir)
	ws.Scratch = t.Scratch
	ws.Traces = t.Traces
	ws.uncached = true
	ws.memory = host.g.Memory << 20
	ws.contained = host.g.Contained
	opt := gotool.BuildOptions{Race: host.g.Race, Debug: host.debug}
	var o *Built
	err := error(&NeedsProcessesError{Why: cmp.Or(t.Processes, "-processes asks for that")})
	if !host.processes && t.Processes == "" {
		o, err = ws.openTarget(ctx, t, opt)
	}
	if real, ok := errors.AsType[*NeedsProcessesError](err); ok {
		built.Processes, built.Note = real.Why, ""
		// The grader checks the imports of the module in t.Dir.
		if o, err = ws.buildProcesses(ctx, t.Repo, t.Dir, opt.Race); err == nil {
			b := &o.Binary
			b.Memory = ws.memory
			b.Contained = ws.contained
			b.Scratch = ws.Scratch
		}
	}
	if err != nil {
		return nil, err
	}
	built.Binary, built.Scenarios = o.Binary, o.Scenarios
	built.Binary.Flags = append(o.Binary.Flags, mutantPatience)
	return built, nil
}

// openTarget builds a target for the simulator.
func (ws *Workspace) openTarget(ctx context.Context, t grader.Target, opt gotool.BuildOptions) (
	*Built, error) {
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
