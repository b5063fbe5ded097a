package cli

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"

	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/mutants"
	"6.824/main/lab/internal/mutants/mutate"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// mutantMemoryLimit is the number of bytes that a generated mutant may allocate. Without a limit,
// a loop whose condition was removed could use up the machine's memory.
const mutantMemoryLimit = 2 << 30

// A mutationTarget is the code that "lab mutants -generate" mutates, together with its tests.
// There are two kinds of tests: the suite's scenarios, which run in the simulator, and ordinary
// unit tests.
type mutationTarget struct {
	ws    *workspace.Workspace
	suite *workspace.BuiltSuite // has no scenarios if the package has only unit tests

	packages     map[string]gotool.Code // source code, keyed by import path
	unitBinaries []testbin.Binary       // one test binary for each package with unit tests
}

// openMutationTarget builds the suite of the code selected by subject, and finds its source code
// and its unit tests. The caller must close the target's workspace.
func openMutationTarget(ctx context.Context, subject *workspace.Subject,
	out screen.Screen) (*mutationTarget, error) {
	ws, suite, err := openSuiteToMutate(ctx, subject, out)
	if err != nil {
		return nil, err
	}

	target := &mutationTarget{ws: ws, suite: suite}
	if err := target.loadPackages(ctx); err != nil {
		ws.Close()
		return nil, err
	}
	if err := target.findUnitBinaries(ctx); err != nil {
		ws.Close()
		return nil, err
	}
	return target, nil
}

// openSuiteToMutate returns a new workspace and the subject's only suite. It also accepts a
// package that has only unit tests.
func openSuiteToMutate(ctx context.Context, subject *workspace.Subject,
	out screen.Screen) (*workspace.Workspace, *workspace.BuiltSuite, error) {
	if subject.Repo == nil && suites.IsPathArg(subject.Arg) {
		ws, err := workspace.New(ctx, "", out)
		if err != nil {
			return nil, nil, err
		}
		if pkg, ok := resolvePlainPackage(ctx, ws, subject.Arg); ok {
			return ws, &workspace.BuiltSuite{Suite: pkg}, nil
		}
		ws.Close()
	}

	ws, built, err := subject.Open(ctx, gotool.BuildOptions{}, out)
	if err != nil {
		return nil, nil, err
	}
	if len(built) != 1 {
		ws.Close()
		return nil, nil, errNeedsOneSuite
	}
	return ws, built[0], nil
}

// resolvePlainPackage returns the package in dir and true if the package has only unit tests, that
// is, if it does not depend on the simulator (package labtest). Errors yield false: the caller
// then opens dir as a suite, and gets the error from there.
func resolvePlainPackage(ctx context.Context, ws *workspace.Workspace,
	dir string) (suites.Suite, bool) {
	pkg, scenario, err := ws.Catalog.Resolve(ctx, dir)
	if err != nil || scenario != "" || pkg.RunsProcesses() {
		return suites.Suite{}, false
	}
	dependencies, err := ws.ToolOf(pkg).ReadCode(ctx, pkg.ImportPath, gotool.BuildOptions{})
	if err != nil {
		return suites.Suite{}, false
	}

	for importPath := range dependencies {
		if strings.HasSuffix(importPath, "/labrpc/labtest") {
			return suites.Suite{}, false
		}
	}
	return pkg, true
}

func (t *mutationTarget) hasScenarios() bool { return t.suite.Scenarios != nil }

func (t *mutationTarget) goTool() gotool.Tool { return t.ws.ToolOf(t.suite.Suite) }

// loadPackages loads the source code, and marks the packages to mutate as UnderTest.
//
// Normally the packages to mutate are those that the suite imports. For one of our reference
// solutions, or a package without scenarios, subpackages are mutated even if no test imports them.
func (t *mutationTarget) loadPackages(ctx context.Context) error {
	suite := t.suite
	isOurSolution := suite.Repo == nil && suite.IsReference()
	includeSubpackages := isOurSolution || !t.hasScenarios()

	pattern := suite.ImportPath
	if includeSubpackages {
		pattern += "/..."
	}
	packages, err := t.goTool().ReadCode(ctx, pattern, suite.Options)
	if err != nil {
		return err
	}
	t.packages = packages
	if !includeSubpackages {
		return nil
	}

	for importPath, pkg := range packages {
		subdir, isBelowSuite := strings.CutPrefix(importPath+"/", suite.ImportPath+"/")
		if !isBelowSuite {
			continue
		}
		if strings.Contains(subdir, "test/") {
			pkg.UnderTest = false // Never mutate test helpers, such as rafttest.
		} else if !t.hasScenarios() {
			pkg.UnderTest = true
		}
		packages[importPath] = pkg
	}
	return nil
}

// findUnitBinaries adds an entry to t.unitBinaries for each mutated package that has tests. It
// does not build the binaries.
func (t *mutationTarget) findUnitBinaries(ctx context.Context) error {
	suite := t.suite
	// Skip the unit tests of code written for the MIT course, which is built with an overlay. They
	// would take minutes of real time per mutant.
	if suite.Options.Overlay != "" || suite.Repo != nil {
		return nil
	}
	if t.hasScenarios() {
		allScenarios, err := suite.Binary.List(ctx, suite.TestFunctions())
		if err != nil {
			return err
		}
		if len(suite.Scenarios) < len(allScenarios) {
			return nil // The user has selected specific scenarios, so run only those.
		}
	}

	packages, err := t.goTool().List(ctx, suite.ImportPath+"/...")
	if err != nil {
		return err
	}
	for i, pkg := range packages {
		isRelevant := t.packages[pkg.ImportPath].UnderTest || pkg.ImportPath == suite.ImportPath
		if !isRelevant || !pkg.HasTests() {
			continue
		}
		t.unitBinaries = append(t.unitBinaries, testbin.Binary{
			Package:     pkg.ImportPath,
			Dir:         pkg.Dir,
			Path:        filepath.Join(t.ws.Scratch, fmt.Sprintf("other-%d.test", i)),
			Scratch:     t.ws.Scratch,
			MemoryLimit: mutantMemoryLimit,
		})
	}
	return nil
}

// build compiles all selected mutants into the suite's test binary and the unit test binaries.
// Each test process then activates one mutant.
func (t *mutationTarget) build(ctx context.Context,
	selected []*mutate.Mutant) (*mutate.Program, error) {
	meter := t.ws.ShowBuild("the mutants")
	defer meter.Stop()

	t.suite.Binary.Path = filepath.Join(t.ws.Scratch, "mutants.test")
	t.suite.Binary.MemoryLimit = mutantMemoryLimit
	return mutate.Build(selected, func(sources map[string]string) error {
		return t.compile(ctx, sources)
	})
}

// compile builds all test binaries. sources maps the path of each mutated file to its new content.
func (t *mutationTarget) compile(ctx context.Context, sources map[string]string) error {
	suite := t.suite
	tool := t.goTool()
	if t.hasScenarios() {
		err := tool.BuildTestWith(ctx, suite.ImportPath, suite.Binary.Path, suite.Options, sources)
		if err != nil {
			return err
		}
	}

	for i, binary := range t.unitBinaries {
		if t.hasScenarios() && binary.Package == suite.ImportPath {
			t.unitBinaries[i].Path = suite.Binary.Path // The suite's binary has these tests too.
			continue
		}
		err := tool.BuildTestWith(ctx, binary.Package, binary.Path, gotool.BuildOptions{}, sources)
		if err != nil {
			return err
		}
	}
	return nil
}

// listUnitTests returns the test functions that do not run a scenario. It must be called after
// [mutationTarget.build].
func (t *mutationTarget) listUnitTests(ctx context.Context) ([]*mutants.UnitTest, error) {
	runsScenario := map[string]bool{}
	for _, scenario := range t.suite.Scenarios {
		function, _, _ := strings.Cut(scenario.Test, "/")
		runsScenario[function] = true
	}

	var tests []*mutants.UnitTest
	for _, binary := range t.unitBinaries {
		functions, err := binary.Tests(ctx)
		if err != nil {
			return nil, err
		}
		for _, function := range functions {
			if binary.Package == t.suite.ImportPath && runsScenario[function] {
				continue
			}
			tests = append(tests, &mutants.UnitTest{Binary: binary, Name: function})
		}
	}
	return tests, nil
}
