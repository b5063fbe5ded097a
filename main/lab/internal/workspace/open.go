package workspace

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strings"
	"sync"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/shell"
	"6.824/main/internal/screen"
	"6.824/main/internal/suggest"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/build/instrument"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/learn/skeleton"
	"6.824/main/lab/internal/mutants"
	"6.824/main/lab/internal/run/testbin"
)

// Built is a suite whose test binary has been built. The binary exists until its workspace is
// closed.
type Built struct {
	suites.Suite
	Binary    testbin.Binary
	Scenarios []testbin.Scenario
	Options   gotool.BuildOptions // with which Binary was built
	Repo      *course.Repo        // nil unless a suite of ours runs code for the course
	Unwritten []contract.Part     // the parts of the lab that the code lacks so far
	Part      string              // of the rubric, if the scenarios are those that test one
	SourceSum string              // from before the build; "" unless Options.Summed
	Narrowed  bool                // a name or a pattern has left out some of its scenarios

	bundle *mutants.Bundle // the mutants that are compiled into Binary, if any
}

// openSuites builds the suites that args name, or all labs, and keeps only the scenarios that args
// name.
func openSuites(ctx context.Context, args []string, opt gotool.BuildOptions,
	out screen.Screen) (*Workspace, []*Built, error) {
	return openIn(ctx, "", out, func(ws *Workspace) ([]*Built, error) {
		chosen, scenario, err := ws.Choose(ctx, args)
		if err != nil {
			return nil, err
		}
		all := make([]*Built, len(chosen))
		for i, s := range chosen {
			if all[i], err = ws.build(ctx, i, s, opt); err != nil {
				return nil, err
			}
		}
		return keep(all, scenario, args)
	})
}

// Foreign, in place of the name of a suite, selects the implementations with mutants that are not
// the labs' own.
const Foreign = "-foreign"

// Choose returns the suites that args name, or all labs if there are no args, without building
// them. A single argument may also name a scenario; several must be names of labs.
func (ws *Workspace) Choose(ctx context.Context, args []string) (chosen []suites.Suite,
	scenario string, err error) {
	if len(args) == 0 || args[0] == Foreign {
		if err := ws.Catalog.LoadNewer(ctx); err != nil {
			return nil, "", err
		}
	}
	chosen = ws.Catalog.Labs
	switch {
	case len(args) == 0:
	case args[0] == Foreign:
		chosen = ws.Catalog.Foreign()
		if len(chosen) == 0 {
			return nil, "", errors.New("mutants: there are none of other implementations")
		}
	default:
		chosen = nil
		for _, arg := range args {
			var named []suites.Suite
			if named, scenario, err = ws.Catalog.Match(ctx, arg); err != nil {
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

// keep removes the scenarios that don't match a name or pattern, and the suites that have none
// left. An empty scenario keeps all. args are only for the error.
func keep(all []*Built, scenario string, args []string) ([]*Built, error) {
	if scenario == "" {
		return all, nil
	}
	var kept []*Built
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

// build builds a suite's test binary, which is named after i, and lists its scenarios.
func (ws *Workspace) build(ctx context.Context, i int, s suites.Suite,
	opt gotool.BuildOptions) (*Built, error) {
	if s.Conformance != "" {
		if err := home.RequireSolutions(ws.Catalog.Root); err != nil {
			return nil, err
		}
	}
	defer ws.ShowBuild(s.Name).Stop()
	opt.Cached = !ws.uncached
	b := testbin.Binary{
		Path: filepath.Join(ws.Scratch, fmt.Sprintf("%d.test", i)), Dir: s.Dir,
		Package: s.ImportPath,
		Race:    opt.Race, Scratch: ws.Scratch, Memory: ws.memory,
		Contained: ws.contained,
		Traces:    filepath.Join(ws.Traces, strings.ReplaceAll(filepath.Clean(s.Name), "/", "_")),
	}
	if s.Conformance == "" {
		b.Module = s.Within
	}
	// Reports repeat a seed with go test by default. But go test has Go's stock runtime, and works
	// only at the root of the module. In other cases, reports must use lab run.
	reference := s.Conformance != "" && !suites.IsPackage(s.Name)
	opt = ws.options(s, opt)
	if opt.Seeded || reference || !suites.SameDir(s.Root, ".") {
		b.Again = fmt.Sprintf("lab run %s/{scenario} -seed {seed}", shell.Quote(s.Name))
		if opt.Race {
			b.Again += " -race"
		}
		b.Stalls = opt.StallReferences
		if b.Stalls {
			b.Again += " -stalls"
		}
		if reference { // in a student's folder, the name alone means the student's code
			b.Again += " -reference"
		}
	}
	var sum string
	if opt.Summed {
		sum, _ = ws.ToolOf(s).SourceSum(ctx, s.ImportPath) // the build explains an error better
	}
	marking := opt
	marking.OnBlocks = func(blocks []instrument.Block) { b.Blocks = blocks }
	if err := ws.ToolOf(s).BuildTest(ctx, s.ImportPath, b.Path, marking); err != nil {
		return nil, err
	}
	if opt.Race && s.Conformance == "" { // our own implementations report their state
		b.WithoutRace = ws.withoutRace(ctx, s, b.Path, opt)
	}
	scenarios, err := b.List(ctx, s.TestFunctions())
	if err != nil {
		return nil, err
	}
	o := &Built{Suite: s, Binary: b, Scenarios: scenarios, Options: opt, SourceSum: sum}
	if b.Module == "" || skeleton.LabOf(b.Module) == "" {
		return o, nil
	}
	o.Binary.Number = grade.NumberIn(skeleton.YearOf(b.Module), scenarios[0].Suite)
	// lab new has begun the module, so its author writes it in parts.
	suspects, stubs := course.Unattempted(scenarios[0].Suite, b.Module)
	return o, o.findUnwritten(ctx, suspects, stubs...)
}

// options completes the options for building a suite. The references are deterministic by design.
// All other code is built with the seeded runtime, and is instrumented so that its goroutines can
// stall.
func (ws *Workspace) options(s suites.Suite, opt gotool.BuildOptions) gotool.BuildOptions {
	opt.StallReferences = opt.StallReferences && s.Conformance != ""
	opt.Seeded = s.Conformance == "" || opt.StallReferences
	opt.OnStock = warnOfStock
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

// ToolOf returns the tool that builds a suite.
func (ws *Workspace) ToolOf(s suites.Suite) gotool.Tool {
	if s.Within != "" {
		return ws.Tool.In(s.Within)
	}
	return ws.Tool
}

// only keeps the scenarios that match a name or pattern, with or without the prefix Test.
func (o *Built) only(name string) error {
	var names []string
	var chosen []testbin.Scenario
	for _, sc := range o.Scenarios {
		inYear := o.Binary.InYear(sc.Name)
		names = append(names, inYear)
		for _, candidate := range []string{sc.Name, strings.TrimPrefix(sc.Name, "Test"), sc.Test,
			inYear, strings.TrimPrefix(inYear, "Test")} {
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
		o.Scenarios, o.Narrowed = chosen, len(chosen) < len(o.Scenarios)
		return nil
	}
	if strings.Contains(name, "DataRaces") && !o.Binary.Race {
		return fmt.Errorf("%s needs -race", name)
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

// Renumber gives the scenarios the names of the learner's year, for printing them. Parts and
// mutants know only the suite's own names, which [testbin.Scenario.Test] still ends with.
func (o *Built) Renumber() {
	for i := range o.Scenarios {
		o.Scenarios[i].Name = o.Binary.InYear(o.Scenarios[i].Name)
	}
}

// withoutRace returns a function that builds a suite without the race detector when it is first
// called, beside the binary at path.
func (ws *Workspace) withoutRace(ctx context.Context, s suites.Suite, path string,
	opt gotool.BuildOptions) func() (string, error) {
	tool := ws.ToolOf(s)
	opt.Race = false
	path = strings.TrimSuffix(path, ".test") + "-plain.test"
	return sync.OnceValues(func() (string, error) {
		return path, tool.BuildTest(ctx, s.ImportPath, path, opt)
	})
}

// Skips returns why a scenario can't run, "" if it can. Code for the course can't declare
// abilities beyond the course's API, so it gets a reason that does not ask for one.
func (o *Built) Skips(sc testbin.Scenario) string {
	if o.Binary.Code != "" && sc.Cause == contract.NoAbility {
		return "beyond the course's API"
	}
	return sc.Skip
}
