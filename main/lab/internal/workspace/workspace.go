// Package workspace finds the code that a command of lab is about, and builds its test binaries.
//
// A [Subject] says which code the command line and the current directory name: our references, a
// user's module, a repository of the course, or an archive. Opening it returns a [Workspace],
// which owns the temporary files, and a [Built] for each suite.
package workspace

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"6.824/labrpc/labtest/trace"
	"6.824/main/internal/goenv"
	"6.824/main/internal/interrupt"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/run/testbin"
)

// A Workspace is where a command builds and runs suites. The caller must close it.
type Workspace struct {
	Tool    gotool.Tool
	Catalog *suites.Catalog
	Scratch string        // temporary directory for binaries and results, which Close removes
	Traces  string        // directory for the traces of this run, which stays
	Out     screen.Screen // shows the progress of builds

	// A run of several labs goes on without those that can't be tested; see [Workspace.Skip].
	Untested    []string             // their names
	Skipped     []testbin.Skip       // for each of them, a line with the reason
	Broken      []string             // the names of those that are begun, but do not build
	Unsimulated *NeedsProcessesError // not nil if mr is untested since it needs real processes
	unsimulated string               // its entry in Untested

	// These are set for grading.
	memory    int64   // see [testbin.Binary]
	contained bool    // likewise
	note      *string // if not nil, receives a warning about the build

	// uncached keeps builds away from the cache of binaries: those of a mutant, which would only
	// fill it, and those of a submission, whose grade must not depend on what others have left.
	uncached  bool
	compiling *gotool.Progress

	release func() // cancels the removal of Scratch on a signal
}

// New returns a workspace with the labs that the module in dir uses, or else with those of lab's
// own source tree. An empty dir means the current directory.
func New(ctx context.Context, dir string, out screen.Screen) (*Workspace, error) {
	tool, err := gotool.Find()
	if err != nil {
		return nil, err
	}
	defer progress.Doing(out, out.Say("preparing the library")).Stop()
	root, err := home.From(ctx, dir)
	if err != nil {
		return nil, err
	}
	compiling := new(gotool.Progress)
	tool = tool.InTree(root).WithProgress(compiling)
	if home.IsCached(root) {
		tool = tool.Frozen(root)
	}
	catalog, err := suites.Load(ctx, tool)
	if err != nil {
		return nil, err
	}
	scratch, err := goenv.MkdirTemp("lab-")
	if err != nil {
		return nil, fmt.Errorf("no temporary directory (see TMPDIR and GOTMPDIR): %w", err)
	}
	if dir == "" { // the other callers build modules that lab has written
		l := &lender{tool: tool, root: root, scratch: scratch, files: map[string]string{},
			warn: func(text string) { fmt.Fprintln(os.Stderr, "lab:", text) }}
		tool = tool.WithModFiles(func(dir string) string { return l.modFile(ctx, dir) })
		catalog.Use(tool)
	}
	return &Workspace{Tool: tool, Catalog: catalog, Scratch: scratch, Out: out,
		Traces: trace.NewDir(), compiling: compiling,
		release: interrupt.OnExit(func() { os.RemoveAll(scratch) })}, nil
}

// InSourceTree is [New] in the module that lab was built from. So lab finds its suites also when
// it runs in the repository under test.
func InSourceTree(ctx context.Context, out screen.Screen) (*Workspace, error) {
	return New(ctx, sourceTree(), out)
}

// sourceTree returns the directory of the module that lab was built from, "" if that is unknown or
// gone. New then reports the error, unless the current module has the sources.
func sourceTree() string {
	dir, _ := home.Own()
	return dir
}

// openIn calls build in a [New] workspace, and closes the workspace if build fails.
func openIn(ctx context.Context, dir string, out screen.Screen,
	build func(*Workspace) ([]*Built, error)) (*Workspace, []*Built, error) {
	ws, err := New(ctx, dir, out)
	if err != nil {
		return nil, nil, err
	}
	all, err := build(ws)
	if err != nil {
		ws.Close()
		return nil, nil, err
	}
	return ws, all, nil
}

// KeepTracesIn replaces [Workspace.Traces], also for suites that are built but have not run yet.
func (ws *Workspace) KeepTracesIn(dir string, built []*Built) error {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	for _, o := range built {
		o.Binary.Traces = filepath.Join(dir, filepath.Base(o.Binary.Traces))
	}
	ws.Traces = dir
	return nil
}

// Close removes the binaries and all other temporary files.
func (ws *Workspace) Close() {
	os.RemoveAll(ws.Scratch)
	ws.release()
}

// Skip notes that a lab can't be tested because of err. begun says whether the user has written
// any of it.
func (ws *Workspace) Skip(lab string, err error, begun bool) {
	ws.Skipped = append(ws.Skipped, testbin.Skip{Why: skipReason(lab, err)})
	ws.Untested = append(ws.Untested, lab)
	if real, builds := errors.AsType[*NeedsProcessesError](err); builds {
		ws.Unsimulated, ws.unsimulated = real, lab
	} else if begun {
		ws.Broken = append(ws.Broken, lab)
	}
}

// UnskipMapReduce undoes [Workspace.Skip] for Unsimulated, once real processes have tested it.
func (ws *Workspace) UnskipMapReduce() {
	i := slices.Index(ws.Untested, ws.unsimulated)
	ws.Untested = slices.Delete(ws.Untested, i, i+1)
	ws.Skipped = slices.Delete(ws.Skipped, i, i+1)
}

// skipReason returns one line that says why a lab can't be tested.
func skipReason(lab string, err error) string {
	reason := err.Error()
	var broken *gotool.BuildError
	var real *NeedsProcessesError
	switch {
	case errors.Is(err, course.ErrMissing), errors.As(err, &real):
		return reason
	case errors.As(err, &broken):
		reason = broken.First()
	}
	return lab + " does not build: " + reason
}
