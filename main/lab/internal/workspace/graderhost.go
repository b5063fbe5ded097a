package workspace

import (
	"context"
	"errors"
	"io"

	"6.824/labrpc/labtest/syllabus"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/workspace/grader"
)

// A Host lets a grader build submissions in a workspace. It implements [grader.Host], but neither
// shows the progress of tests nor explains failures.
type Host struct {
	workspace      *Workspace
	grader         *grader.Grader
	debug          bool // build for a debugger
	forceProcesses bool // build a MapReduce as real processes, even if it could be simulated
}

// NewHost returns a host for g. It also sets g's host, go command and directories, so that g
// builds and runs in the workspace.
func (ws *Workspace) NewHost(g *grader.Grader) *Host {
	host := &Host{workspace: ws, grader: g}
	g.Host = host
	g.Tool = ws.Tool
	g.LibraryDir = ws.Catalog.Root
	g.Scratch = ws.Scratch
	g.TraceDir = ws.Traces
	return host
}

// Watch implements [grader.Host]. It does nothing.
func (*Host) Watch([]string, []runner.Job, *runner.Options) {}

// Explain implements [grader.Host]. It does nothing.
func (*Host) Explain(context.Context, runner.FailedSeed, *grade.Failure) {}

// Build implements [grader.Host]. It builds the tests of target for the simulator. A MapReduce
// that can't be simulated is built to run as real processes instead.
func (h *Host) Build(ctx context.Context, target grader.Target) (*grader.BuildResult, error) {
	if target.ProcessReason != "" { // the grader already knows that simulation is impossible
		return h.buildAsProcesses(ctx, target, target.ProcessReason)
	}
	if h.forceProcesses {
		return h.buildAsProcesses(ctx, target, "-processes asks for that")
	}

	var warning string
	ws := h.workspaceFor(target)
	ws.onBuildWarning = func(text string) { warning = text }

	built, err := h.buildForSimulator(ctx, ws, target)
	if needsProcesses, ok := errors.AsType[*NeedsProcessesError](err); ok {
		return h.buildAsProcesses(ctx, target, needsProcesses.Reason)
	}
	if err != nil {
		return nil, err
	}
	return &grader.BuildResult{
		Binary:    withShortHangTimeout(built.Binary),
		Scenarios: built.Scenarios,
		Note:      warning,
	}, nil
}

// workspaceFor returns a copy of the host's workspace that prints nothing, bypasses the cache, and
// uses the target's directories and the grader's limits.
func (h *Host) workspaceFor(target grader.Target) *Workspace {
	const bytesPerMB = 1 << 20

	ws := h.workspace.withScratch(target.Scratch)
	ws.Traces = target.TraceDir
	ws.Tool = ws.Tool.InGeneratedModule(target.Dir)
	ws.Out = screen.Plain(io.Discard)
	ws.bypassCache = true
	ws.memoryLimit = h.grader.MemoryMB * bytesPerMB
	ws.sandbox = target.Sandbox
	ws.sealed = target.Sealed
	ws.inspect = target.Inspect
	if target.Sandbox.Contains() {
		ws.Tool = ws.Tool.ConfinedTo(target.Scratch, ws.Catalog.Root)
	}
	return ws
}

// buildForSimulator builds target, which is either a course repository or a standalone module.
func (h *Host) buildForSimulator(ctx context.Context, ws *Workspace, target grader.Target) (
	*BuiltSuite, error) {
	opt := gotool.BuildOptions{Race: h.grader.Race, Debug: h.debug}
	if target.Repo == nil {
		suite := suites.Suite{
			Name:       target.Lab,
			ImportPath: course.ModulePath(target.Dir),
			Dir:        target.Dir,
		}
		return ws.buildSuite(ctx, 0, suite, opt)
	}

	builds, err := ws.buildCourseLabs(ctx, target.Repo, []string{target.Lab}, opt)
	if err != nil {
		return nil, err
	}
	return builds[0], nil
}

// buildAsProcesses builds a MapReduce to run as real processes. reason says why it is not
// simulated.
func (h *Host) buildAsProcesses(ctx context.Context, target grader.Target, reason string) (
	*grader.BuildResult, error) {
	ws := h.workspaceFor(target)
	// The module must be generated in target.Dir, where the grader checks its imports.
	built, err := ws.buildProcesses(ctx, target.Repo, target.Dir, h.grader.Race)
	if err != nil {
		return nil, err
	}

	binary := withShortHangTimeout(built.Binary)
	binary.MemoryLimit = ws.memoryLimit
	binary.Sandbox = ws.sandbox
	binary.Sealed = ws.sealed
	if ws.sandbox != nil {
		binary.Scratch = ws.sandbox.ResultDir()
	}
	binary.Dir = target.Repo.Dir("mr") // The code may write there, even in a sandbox.
	return &grader.BuildResult{
		Binary:        binary,
		Scenarios:     built.Scenarios,
		ProcessReason: reason,
	}, nil
}

// buildSubmission asks the grader to build a copy of the code at codePath for a lab, and shows the
// progress. The returned function replaces the copy's paths in a text with the original paths.
func (h *Host) buildSubmission(ctx context.Context, codePath, lab string) (
	*grader.BuildResult, func(string) string, error) {
	meter := h.workspace.ShowBuild(lab)
	defer meter.Stop()
	return h.grader.Open(ctx, codePath, syllabus.Base(lab))
}
