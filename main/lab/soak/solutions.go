package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/tier"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// A solution is a package whose tests run a suite: a reference, or a lab's small solution.
type solution struct {
	suites.Suite
	ws *workspace.Workspace
}

// examples are the packages that have a suite of their own, but are no lab.
var examples = []string{"./labrpc/labtest/twophase", "./main/examples/counter"}

// findSolutions returns the solutions that the arguments name, or all if there are none.
func findSolutions(ctx context.Context, ws *workspace.Workspace, args []string) (
	found []solution, err error) {
	if err := ws.Catalog.LoadNestedModule(ctx); err != nil {
		return nil, err
	}
	if len(args) == 0 {
		for _, suite := range slices.Concat(ws.Catalog.Labs, ws.Catalog.Alternatives) {
			if s := (solution{suite, ws}); s.IsReference() || s.isSmall() {
				found = append(found, s)
			}
		}
		args = examples
	}
	for _, arg := range args {
		matches, scenario, err := ws.Catalog.Match(ctx, arg)
		if err != nil {
			return nil, err
		}
		if scenario != "" {
			return nil, fmt.Errorf("%s is no solution; -run chooses scenarios", arg)
		}
		for _, suite := range matches {
			found = append(found, solution{suite, ws})
		}
	}
	return found, nil
}

func (s solution) isSmall() bool { return strings.HasPrefix(path.Base(s.ImportPath), "tiny") }

// tests returns the test functions that run the suite. A small solution has further ones, which
// run it again at other paces.
func (s solution) tests() []string {
	return slices.DeleteFunc(s.TestFunctions(), func(test string) bool {
		return s.isSmall() && !strings.HasPrefix(test, "TestTiny")
	})
}

// build builds the solution's tests as go test does, or instrumented for stalls. It replaces the
// binary of the solution before.
func (s solution) build(ctx context.Context, stalls bool) (testbin.Binary, error) {
	binary := testbin.Binary{
		Path:     filepath.Join(s.ws.Scratch, fmt.Sprintf("stalls-%t.test", stalls)),
		Dir:      s.Dir,
		Package:  s.ImportPath,
		Scratch:  s.ws.Scratch,
		Env:      []string{tier.Variable + "=full"},
		TraceDir: os.DevNull,
	}
	// The command lab instruments a small solution, which gives its seeds other histories.
	if !s.isSmall() {
		binary.ReproTemplate = "lab run " + shell.Quote(s.Name) + "/{scenario} -seed {seed}"
	}
	if stalls {
		binary.ReproTemplate += " -stalls"
	}
	var warning error
	warn := func(reason error) { warning = reason }
	err := s.ws.ToolOf(s.Suite).BuildTest(ctx, s.ImportPath, binary.Path, gotool.BuildOptions{
		Seeded: stalls, Instrumented: stalls, StallReferences: stalls,
		OnRuntimeFallback: warn})
	return binary, errors.Join(err, warning)
}

// list returns the scenarios as they are under added faults. It is an error if the suite has a
// scenario for which no test was found.
func (s solution) list(ctx context.Context, binary testbin.Binary, faults fault.Added) (
	[]testbin.Scenario, error) {
	scenarios, err := binary.WithFaults(faults).List(ctx, s.tests())
	for _, scenario := range scenarios {
		if scenario.Skip == testbin.NoTest {
			return nil,
				fmt.Errorf("it lacks func %s(t *testing.T) { suite.Test(t) }", scenario.Name)
		}
	}
	return scenarios, err
}
