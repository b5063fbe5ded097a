package suites

import (
	"context"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/syllabus"
	"6.824/main/lab/internal/build/gotool"
)

// ResolveInUserModule resolves a command-line argument against the user's module at root. It
// returns the matching packages, of which there may be none, and the scenario that arg names.
//
// If arg is "lab" or "lab/scenario", it selects the packages whose tests run that lab's
// conformance suite. Otherwise arg is the name of a scenario (a test case), and selects the
// packages that run any suite. If some of the matches are in or below the working directory cwd,
// only those are returned.
func (c *Catalog) ResolveInUserModule(ctx context.Context, root, cwd, arg string) (
	matches []Suite, scenario string, err error) {
	if err := c.LoadNestedModule(ctx); err != nil {
		return nil, "", err
	}
	suiteImports, scenario := c.parseUserArg(arg)
	isSuiteImport := func(path string) bool { return slices.Contains(suiteImports, path) }

	packages, err := c.listModule(ctx, root)
	if err != nil {
		return nil, "", err
	}

	var belowCwd []Suite
	for _, pkg := range packages {
		if !slices.ContainsFunc(slices.Concat(pkg.TestImports, pkg.XTestImports), isSuiteImport) {
			continue
		}
		rel, err := filepath.Rel(cwd, pkg.Dir)
		if err != nil {
			return nil, "", err
		}
		name := filepath.ToSlash(rel)
		if !IsPathArg(name) {
			name = "./" + name
		}

		suite := c.newUserSuite(name, pkg)
		matches = append(matches, suite)
		if filepath.IsLocal(rel) {
			belowCwd = append(belowCwd, suite)
		}
	}
	if len(belowCwd) > 0 {
		return belowCwd, scenario, nil
	}
	return matches, scenario, nil
}

// parseUserArg returns the import paths of the suites that arg selects, and the scenario in arg.
func (c *Catalog) parseUserArg(arg string) (suiteImports []string, scenario string) {
	name, _, _ := strings.Cut(arg, "/")
	for _, spelling := range []string{arg, syllabus.Base(name) + arg[len(name):]} {
		if lab, scenario, ok := cutSuiteName(c.Labs, spelling); ok {
			return []string{conformanceImportPath(lab)}, scenario
		}
	}

	// A test that imports the framework directly may define a suite of its own.
	suiteImports = []string{labtestPackage}
	for _, lab := range c.Labs {
		suiteImports = append(suiteImports, conformanceImportPath(lab))
	}
	return suiteImports, strings.TrimPrefix(arg, "*/")
}

func conformanceImportPath(lab Suite) string {
	return path.Join(lab.ImportPath, filepath.Base(lab.ConformanceDir))
}

// listModule returns all packages of the module at root.
func (c *Catalog) listModule(ctx context.Context, root string) ([]gotool.Package, error) {
	packages, err := c.tool.In(root).List(ctx, "./...")
	if err != nil {
		return nil, err
	}
	// If "go list" can't load the module, for example because an enclosing go.work omits it, it
	// returns the error in a placeholder package.
	if len(packages) == 1 && packages[0].Dir == "" && packages[0].Error != nil {
		return nil, fmt.Errorf("go list in %s: %s", root, packages[0].Error.Err)
	}
	return packages, nil
}

// newUserSuite returns the suite for a package that may lie outside the library's main module.
func (c *Catalog) newUserSuite(name string, pkg gotool.Package) Suite {
	suite := newSuite(name, pkg)
	if !SameDir(suite.Root, c.Root) {
		suite.BuildDir = suite.Root
	}
	return suite
}
