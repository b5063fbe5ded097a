package workspace

import (
	"context"
	"fmt"
	"slices"

	"6.824/labrpc/labtest/fault"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
)

// BuildSolutions builds the library's two solutions of a lab, and returns them in this order: the
// minimal ("tiny") solution, and the full reference implementation.
//
// tinyImportPath is the package of the tiny solution, and tinyTest is the test function in that
// package that runs the lab's suite. The workspace must not contain other builds, because their
// binaries would be overwritten.
func (ws *Workspace) BuildSolutions(ctx context.Context, lab, tinyImportPath, tinyTest string) (
	[]*BuiltSuite, error) {
	reference, _, err := ws.Catalog.Resolve(ctx, lab)
	if err != nil {
		return nil, err
	}

	index := slices.IndexFunc(ws.Catalog.Alternatives, func(suite suites.Suite) bool {
		return suite.ImportPath == tinyImportPath
	})
	if index < 0 {
		return nil, fmt.Errorf("the library has no package %s", tinyImportPath)
	}
	tiny := ws.Catalog.Alternatives[index]
	tiny.Tests = []string{tinyTest}

	return ws.buildSuites(ctx, []suites.Suite{tiny, reference}, gotool.BuildOptions{})
}

// BuildReference builds the full reference implementation of a lab, with added faults.
func (ws *Workspace) BuildReference(ctx context.Context, lab string, faults fault.Added) (
	*BuiltSuite, error) {
	reference, _, err := ws.Catalog.Resolve(ctx, lab)
	if err != nil {
		return nil, err
	}
	built, err := ws.buildSuites(ctx, []suites.Suite{reference}, gotool.BuildOptions{})
	if err != nil {
		return nil, err
	}
	return built[0], built[0].injectFaults(ctx, faults)
}
