package cli

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/mutants"
	"6.824/main/lab/internal/mutants/mutate"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// A scope is the code that gets generated mutants, and the tests that they meet.
type scope struct {
	ws    *workspace.Workspace
	suite *workspace.Built // has no scenarios if the package is not built on the kit

	code   map[string]gotool.Code
	others []testbin.Binary // of the packages whose other tests count
}

// openScope builds the suite of a subject, and finds its code and the code's other tests. The
// caller closes the workspace, unless that is nil.
func openScope(ctx context.Context, what *workspace.Subject, out screen.Screen) (s scope,
	err error) {
	if what.Repo == nil && suites.IsPackage(what.Arg) {
		if s.ws, err = workspace.New(ctx, "", out); err != nil {
			return s, err
		}
		s.suite = withoutScenarios(ctx, s.ws, what.Arg)
		if s.suite != nil {
			return s, s.find(ctx)
		}
		s.ws.Close()
	}
	var all []*workspace.Built
	if s.ws, all, err = what.Open(ctx, gotool.BuildOptions{}, out); err != nil {
		return s, err
	}
	if len(all) != 1 {
		return s, errOneSuite
	}
	s.suite = all[0]
	return s, s.find(ctx)
}

// withoutScenarios returns the package in a directory if its tests do not use the kit, as those of
// labrpc don't. Otherwise it returns nil, and leaves errors to the opening of the suite.
func withoutScenarios(ctx context.Context, ws *workspace.Workspace, dir string) *workspace.Built {
	suite, scenario, err := ws.Catalog.Resolve(ctx, dir)
	if err != nil || scenario != "" || suite.RunsProcesses() {
		return nil
	}
	code, err := ws.ToolOf(suite).Code(ctx, suite.ImportPath, gotool.BuildOptions{})
	if err != nil || slices.ContainsFunc(slices.Collect(maps.Keys(code)),
		func(path string) bool { return strings.HasSuffix(path, "/labrpc/labtest") }) {
		return nil
	}
	return &workspace.Built{Suite: suite}
}

// find fills in the code and its other tests. A reference, or a package without scenarios, has all
// packages below it except test kits, even those that the suite does not import.
func (s *scope) find(ctx context.Context) (err error) {
	o := s.suite
	tool := s.ws.ToolOf(s.suite.Suite)
	tree := o.ImportPath + "/..."
	pattern := o.ImportPath
	whole := (o.Repo == nil && o.Conformance != "") || o.Scenarios == nil
	if whole {
		pattern = tree
	}
	if s.code, err = tool.Code(ctx, pattern, o.Options); err != nil {
		return err
	}
	for path, code := range s.code {
		if below, ok := strings.CutPrefix(path+"/", o.ImportPath+"/"); ok && whole {
			code.UnderTest = (code.UnderTest || o.Scenarios == nil) &&
				!strings.Contains(below, "test/")
			s.code[path] = code
		}
	}
	if o.Options.Overlay != "" || o.Repo != nil { // the course's tests take minutes of real time
		return nil
	}
	if o.Scenarios != nil {
		all, err := o.Binary.List(ctx, o.TestFunctions())
		if err != nil || len(all) > len(o.Scenarios) { // the user has picked scenarios
			return err
		}
	}
	packages, err := tool.List(ctx, tree)
	for i, p := range packages {
		if p.HasTests() && (s.code[p.ImportPath].UnderTest || p.ImportPath == o.ImportPath) {
			s.others = append(s.others, testbin.Binary{Package: p.ImportPath, Dir: p.Dir,
				Path:    filepath.Join(s.ws.Scratch, fmt.Sprintf("other-%d.test", i)),
				Scratch: s.ws.Scratch, Memory: mutantMemory})
		}
	}
	return err
}

// build replaces the suite's binary with one that contains the mutants, and builds those of the
// other tests likewise.
func (s *scope) build(ctx context.Context, all []*mutate.Mutant) (*mutate.Program, error) {
	defer s.ws.ShowBuild("the mutants").Stop()
	o := s.suite
	tool := s.ws.ToolOf(s.suite.Suite)
	o.Binary.Path, o.Binary.Memory = filepath.Join(s.ws.Scratch, "mutants.test"), mutantMemory
	return mutate.Build(all, func(texts map[string]string) (err error) {
		if o.Scenarios != nil {
			err = tool.BuildTestWith(ctx, o.ImportPath, o.Binary.Path, o.Options, texts)
		}
		for i, b := range s.others {
			if b.Package == o.ImportPath && o.Scenarios != nil {
				s.others[i].Path = o.Binary.Path
			} else if err == nil {
				err = tool.BuildTestWith(ctx, b.Package, b.Path, gotool.BuildOptions{}, texts)
			}
		}
		return err
	})
}

// otherTests returns the tests that are no scenarios of the suite, once they are built.
func (s *scope) otherTests(ctx context.Context) (all []*mutants.Test, err error) {
	inSuite := map[string]bool{}
	for _, sc := range s.suite.Scenarios {
		test, _, _ := strings.Cut(sc.Test, "/")
		inSuite[test] = true
	}
	for _, b := range s.others {
		names, err := b.Tests(ctx)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			if b.Package != s.suite.ImportPath || !inSuite[name] {
				all = append(all, &mutants.Test{Binary: b, Name: name})
			}
		}
	}
	return all, nil
}
