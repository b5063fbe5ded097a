// Package workspace finds the code that the lab command should test, and builds its test binaries.
//
// A [Subject] identifies that code from the command line and the working directory. It may be one
// of the library's reference implementations, a user's module, a student's repository for MIT's
// course, or a submitted archive. Opening a subject returns a [Workspace], which owns the
// temporary files, and a [BuiltSuite] for each test suite.
package workspace

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"6.824/labrpc/labtest/trace"
	"6.824/main/internal/goenv"
	"6.824/main/internal/interrupt"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/run/sandbox"
	"6.824/main/lab/internal/run/testbin"
)

// A Workspace holds the tools and the directories with which one command builds and runs test
// suites. The caller must close it.
type Workspace struct {
	Tool    gotool.Tool
	Catalog *suites.Catalog
	Scratch string        // temporary directory for binaries and results; removed by Close
	Traces  string        // directory for the traces of test runs; kept after Close
	Out     screen.Screen // where the progress of builds is shown

	// When several labs are tested, those that can't be built are skipped; see [Workspace.Skip].
	SkippedLabs       []string             // names of the skipped labs
	SkipReasons       []testbin.Skip       // the reason for each of SkippedLabs
	BrokenLabs        []string             // names of the skipped labs that the user has started
	NeedsProcessesErr *NeedsProcessesError // set if a skipped MapReduce can't be simulated
	unsimulatedName   string               // the entry of that MapReduce in SkippedLabs

	// These fields are set only for grading.
	memoryLimit    int64             // bytes per test process, or 0 for no limit
	sandbox        *sandbox.Box      // runs the test processes
	sealed         bool              // whether the suites must sign their results
	inspect        func() error      // if not nil, must accept a build before it runs
	onBuildWarning func(text string) // if not nil, receives warnings about the build

	// bypassCache disables the cache of test binaries. Builds with injected bugs would only fill
	// the cache, and a grade must not depend on what other submissions have left in it.
	bypassCache bool

	buildProgress     *gotool.Progress
	cancelExitCleanup func() // unregisters the handler that removes Scratch on a signal
}

// New returns a workspace for the version of the library that the module in dir depends on. If
// there is no such module, it uses the source tree that this program was built from. An empty dir
// means the working directory.
func New(ctx context.Context, dir string, out screen.Screen) (*Workspace, error) {
	tool, err := gotool.Find()
	if err != nil {
		return nil, err
	}
	meter := progress.StartTask(out, out.Say("preparing the library"))
	defer meter.Stop()

	libraryRoot, err := home.FindForModule(ctx, dir)
	if err != nil {
		return nil, err
	}
	buildProgress := new(gotool.Progress)
	tool = tool.InLibrary(libraryRoot).WithProgress(buildProgress)
	if home.IsCached(libraryRoot) {
		tool = tool.WithImmutableRoot(libraryRoot)
	}
	catalog, err := suites.Load(ctx, tool)
	if err != nil {
		return nil, err
	}

	scratch, err := goenv.MkdirTemp("lab-")
	if err != nil {
		return nil, fmt.Errorf("no temporary directory (see TMPDIR and GOTMPDIR): %w", err)
	}
	if dir == "" {
		// The workspace may build the user's own module, whose go.mod may point to a missing copy
		// of the library. Callers that pass a directory build generated modules, which don't have
		// this problem.
		redirector := newLibraryRedirector(tool, libraryRoot, scratch, printWarning)
		tool = tool.WithModFiles(func(dir string) string { return redirector.modFile(ctx, dir) })
		catalog.SetTool(tool)
	}

	return &Workspace{
		Tool:              tool,
		Catalog:           catalog,
		Scratch:           scratch,
		Traces:            trace.NewDir(),
		Out:               out,
		buildProgress:     buildProgress,
		cancelExitCleanup: interrupt.OnExit(func() { os.RemoveAll(scratch) }),
	}, nil
}

// InSourceTree returns a workspace for the source tree that this program was built from,
// regardless of the working directory.
func InSourceTree(ctx context.Context, out screen.Screen) (*Workspace, error) {
	return New(ctx, sourceTree(), out)
}

// sourceTree returns the root of the source tree that this program was built from, or "" if it is
// unavailable. In that case [New] tries the current module, and otherwise reports the error.
func sourceTree() string {
	dir, _ := home.OwnTree()
	return dir
}

// buildInNewWorkspace creates a workspace as [New] does, and calls build with it. If build fails,
// it closes the workspace.
func buildInNewWorkspace(ctx context.Context, dir string, out screen.Screen,
	build func(*Workspace) ([]*BuiltSuite, error)) (*Workspace, []*BuiltSuite, error) {
	ws, err := New(ctx, dir, out)
	if err != nil {
		return nil, nil, err
	}
	builds, err := build(ws)
	if err != nil {
		ws.Close()
		return nil, nil, err
	}
	return ws, builds, nil
}

// withScratch returns a copy of the workspace that has a different scratch directory, so that its
// builds don't overwrite those of ws. The copy must not be closed.
func (ws *Workspace) withScratch(dir string) *Workspace {
	child := *ws
	child.Scratch = dir
	return &child
}

// generatedModuleDir returns the directory for the module that wraps a course repository.
func (ws *Workspace) generatedModuleDir() string { return filepath.Join(ws.Scratch, "code") }

// SetTraceDir changes the directory for traces to dir. It also updates builds, which must not
// have run yet.
func (ws *Workspace) SetTraceDir(dir string, builds []*BuiltSuite) error {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	for _, built := range builds {
		built.Binary.TraceDir = filepath.Join(dir, filepath.Base(built.Binary.TraceDir))
	}
	ws.Traces = dir
	return nil
}

// Close removes the test binaries and all other temporary files.
func (ws *Workspace) Close() {
	os.RemoveAll(ws.Scratch)
	ws.cancelExitCleanup()
}

func printWarning(text string) { fmt.Fprintln(os.Stderr, "lab:", text) }
