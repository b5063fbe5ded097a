package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strings"
	"sync"

	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/trace"
	"6.824/main/internal/interrupt"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/internal/suggest"
	"6.824/main/lab/internal/course"
	"6.824/main/lab/internal/gotool"
	"6.824/main/lab/internal/home"
	"6.824/main/lab/internal/mutants"
	"6.824/main/lab/internal/skeleton"
	"6.824/main/lab/internal/suites"
	"6.824/main/lab/internal/testbin"
)

// opened is a suite that has been built, with its test binary and its scenarios.
type opened struct {
	suites.Suite
	binary    testbin.Binary
	scenarios []testbin.Scenario
	built     *mutants.Bundle     // see [mutants.Tester]
	options   gotool.BuildOptions // with which binary was built
	repo      *course.Repo        // nil unless a suite of ours runs code for the course
}

// A workspace is where a subcommand builds and runs suites: the catalog of suites, the go tool,
// and a temporary directory, which close removes.
type workspace struct {
	tool     gotool.Tool
	catalog  *suites.Catalog
	scratch  string          // directory for binaries and results
	traces   string          // directory for the traces of this run
	skipped  []string        // suites that can't run, with the reason
	untested []string        // their names
	real     *needsProcesses // why mr is among them, if it needs real processes
	broken   []string        // the names of those that are begun, but do not build
	// see [testbin.Binary]
	memory    int64
	contained bool
	note      *string // if not nil, receives a warning about the build, for the grade
	release   func()
	out       screen.Screen
}

// openWorkspace finds the labs and builds those that args name; see [workspace.open]. The binaries
// exist until the workspace is closed.
func openWorkspace(ctx context.Context, args []string, opt gotool.BuildOptions,
	out screen.Screen) (*workspace, []*opened, error) {
	ws, err := newWorkspace(ctx, "", out)
	if err != nil {
		return nil, nil, err
	}
	all, err := ws.open(ctx, args, opt)
	if err != nil {
		ws.close()
		return nil, nil, err
	}
	return ws, all, nil
}

// newWorkspace finds the labs that the module in a directory uses, or else those of lab's own
// source tree; "" means the current directory.
func newWorkspace(ctx context.Context, dir string, out screen.Screen) (*workspace, error) {
	tool, err := gotool.Find()
	if err != nil {
		return nil, err
	}
	root, err := home.From(ctx, dir)
	if err != nil {
		return nil, err
	}
	tool = tool.InTree(root)
	catalog, err := suites.Load(ctx, tool)
	if err != nil {
		return nil, err
	}
	scratch, err := os.MkdirTemp("", "lab-")
	if err != nil {
		return nil, fmt.Errorf("no temporary directory (see TMPDIR): %w", err)
	}
	if dir == "" { // the other callers build modules that lab has written
		l := &lender{tool: tool, root: root, scratch: scratch, files: map[string]string{},
			warn: func(text string) { fmt.Fprintln(os.Stderr, "lab:", text) }}
		tool = tool.WithModFiles(func(dir string) string { return l.modFile(ctx, dir) })
		catalog.Use(tool)
	}
	return &workspace{tool: tool, catalog: catalog, scratch: scratch, out: out,
		traces:  trace.NewDir(),
		release: interrupt.OnExit(func() { os.RemoveAll(scratch) })}, nil
}

func (ws *workspace) close() {
	os.RemoveAll(ws.scratch)
	ws.release()
}

// foreign, as an argument of openWorkspace, stands for the implementations with mutants that are
// not the labs' own. No suite has this name.
const foreign = "-foreign"

// open builds the suites that args name, or all labs, and keeps only the scenarios that args name.
func (ws *workspace) open(ctx context.Context, args []string, opt gotool.BuildOptions) ([]*opened,
	error) {
	chosen, scenario, err := ws.choose(ctx, args)
	if err != nil {
		return nil, err
	}
	var all []*opened
	for i, s := range chosen {
		o, err := ws.build(ctx, i, s, opt)
		if err != nil {
			return nil, err
		}
		all = append(all, o)
	}
	return keep(all, scenario, args)
}

// choose returns the suites that args name, or all labs, and the scenario that they name. Several
// args are names of labs.
func (ws *workspace) choose(ctx context.Context, args []string) (chosen []suites.Suite,
	scenario string, err error) {
	if len(args) == 0 || args[0] == foreign {
		if err := ws.catalog.LoadNewer(ctx); err != nil {
			return nil, "", err
		}
	}
	chosen = ws.catalog.Labs
	switch {
	case len(args) == 0:
	case args[0] == foreign:
		if chosen = ws.catalog.Foreign(); len(chosen) == 0 {
			return nil, "", errors.New("mutants: there are none of other implementations")
		}
	default:
		chosen = nil
		for _, arg := range args {
			var named []suites.Suite
			if named, scenario, err = ws.catalog.Match(ctx, arg); err != nil {
				return nil, "", err
			}
			chosen = append(chosen, named...)
		}
	}
	if len(chosen) == 0 {
		return nil, "", errors.New("the module has no suites: " +
			"run lab in its own source tree; -code DIR tests the code of another")
	}
	return chosen, scenario, nil
}

// keep returns the suites with a scenario that args name, and only those scenarios; if scenario is
// "", it returns all.
func keep(all []*opened, scenario string, args []string) ([]*opened, error) {
	if scenario == "" {
		return all, nil
	}
	var kept []*opened
	for _, o := range all {
		if err := o.only(scenario); err == nil {
			kept = append(kept, o)
		} else if len(all) == 1 {
			return nil, err
		}
	}
	if len(kept) == 0 {
		return nil, fmt.Errorf("no scenario matches %q", args[0])
	}
	return kept, nil
}

// build builds a suite's test binary and lists its scenarios.
func (ws *workspace) build(ctx context.Context, i int, s suites.Suite,
	opt gotool.BuildOptions) (*opened, error) {
	if s.Conformance != "" {
		if err := home.RequireSolutions(ws.catalog.Root); err != nil {
			return nil, err
		}
	}
	meter := progress.Start(ws.out, func(int) string { return "building " + s.ImportPath + " …" })
	defer meter.Stop()
	b := testbin.Binary{
		Path: filepath.Join(ws.scratch, fmt.Sprintf("%d.test", i)), Dir: s.Dir,
		Package: s.ImportPath,
		Race:    opt.Race, Scratch: ws.scratch, Memory: ws.memory,
		Contained: ws.contained,
		Traces:    filepath.Join(ws.traces, strings.ReplaceAll(filepath.Clean(s.Name), "/", "_")),
	}
	if s.Conformance == "" {
		b.Module = s.Within
	}
	// Reports repeat a seed with go test by default. But go test has Go's stock runtime, and works
	// only at the root of the module. In other cases, reports must use lab run.
	reference := s.Conformance != "" && !suites.IsPackage(s.Name)
	if opt = ws.options(s, opt); opt.Seeded || reference || !suites.SameDir(s.Root, ".") {
		b.Again = fmt.Sprintf("lab run %s/{scenario} -seed {seed}", shell.Quote(s.Name))
		if opt.Race {
			b.Again += " -race"
		}
		if b.Stalls = opt.StallReferences; b.Stalls {
			b.Again += " -stalls"
		}
		if reference { // in a student's folder, the name alone means the student's code
			b.Again += " -reference"
		}
	}
	if err := ws.toolOf(s).BuildTest(ctx, s.ImportPath, b.Path, opt); err != nil {
		return nil, err
	}
	if opt.Race && s.Conformance == "" { // our own implementations report their state
		b.WithoutRace = ws.withoutRace(ctx, s, b.Path, opt)
	}
	scenarios, err := b.List(ctx, s.TestFunctions())
	if err != nil {
		return nil, err
	}
	o := &opened{Suite: s, binary: b, scenarios: scenarios, options: opt}
	if b.Module == "" || skeleton.LabOf(b.Module) == "" {
		return o, nil
	}
	// lab new has begun the module, so its author writes it in parts.
	return o, o.findUnwritten(ctx, course.Unattempted(scenarios[0].Suite, b.Module))
}

// options completes the options for building a suite. The references are deterministic by design.
// All other code is built with the seeded runtime, and is instrumented so that its goroutines can
// stall.
func (ws *workspace) options(s suites.Suite, opt gotool.BuildOptions) gotool.BuildOptions {
	opt.StallReferences = opt.StallReferences && s.Conformance != ""
	opt.Seeded, opt.OnStock = s.Conformance == "" || opt.StallReferences, warnOfStock
	opt.Instrumented = opt.Seeded
	opt.OnNoStalls = func(why error) {
		text := fmt.Sprintf("%s runs without stalls, as it can't be instrumented: %v", s.Name, why)
		fmt.Fprintln(os.Stderr, "lab:", text)
		if ws.note != nil {
			*ws.note = text
		}
	}
	return opt
}

var stockWarning sync.Once

// warnOfStock warns that the runtime is not seeded, at most once per process.
func warnOfStock(why error) {
	stockWarning.Do(func() {
		fmt.Fprintf(os.Stderr, "lab: using Go's stock runtime, so a seed may not repeat: %v\n",
			why)
	})
}

// toolOf returns the tool that builds a suite.
func (ws *workspace) toolOf(s suites.Suite) gotool.Tool {
	if s.Within != "" {
		return ws.tool.In(s.Within)
	}
	return ws.tool
}

// only keeps the scenarios that match a name or pattern, with or without the prefix Test.
func (o *opened) only(name string) error {
	var names []string
	var chosen []testbin.Scenario
	for _, sc := range o.scenarios {
		names = append(names, sc.Name)
		for _, candidate := range []string{sc.Name, strings.TrimPrefix(sc.Name, "Test"), sc.Test} {
			ok, err := path.Match(name, candidate)
			if err != nil {
				return fmt.Errorf("%q: %w", name, err)
			}
			if ok {
				chosen = append(chosen, sc)
				break
			}
		}
	}
	if len(chosen) > 0 {
		o.scenarios = chosen
		return nil
	}
	if glob := strings.ReplaceAll(name, ".*", "*"); glob != name { // as in go test -run
		return fmt.Errorf("no scenario of %s matches %q; did you mean %q?", o.Name, name, glob)
	}
	if suites.IsPattern(name) {
		return fmt.Errorf("no scenario of %s matches %q; lab list %[1]s lists them", o.Name, name)
	}
	return &suggest.UnknownError{What: "scenario", Name: name, Near: suggest.Near(name, names),
		Known: []string{"see lab list " + o.Name}}
}
