package suites

import (
	"context"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strings"

	"6.824/main/internal/suggest"
	"6.824/main/lab/internal/build/gotool"
)

// Match is like [Catalog.Resolve], but the name of the lab may be a pattern that matches several
// labs, as in "*/TestSwarm".
func (c *Catalog) Match(ctx context.Context, arg string) (
	matches []Suite, scenario string, err error) {
	pattern, scenario := path.Split(arg)
	pattern = strings.TrimSuffix(pattern, "/")
	if pattern == "" {
		pattern = arg
		scenario = ""
	}
	if IsPathArg(arg) || !IsPattern(pattern) {
		suite, scenario, err := c.Resolve(ctx, arg)
		return []Suite{suite}, scenario, err
	}

	if err := c.LoadNestedModule(ctx); err != nil {
		return nil, "", err
	}
	for _, lab := range c.Labs {
		ok, err := path.Match(pattern, lab.Name)
		if err != nil {
			return nil, "", fmt.Errorf("%q: %w", arg, err)
		}
		if ok {
			matches = append(matches, lab)
		}
	}
	if len(matches) == 0 {
		return nil, "", fmt.Errorf("no suite matches %q", pattern)
	}
	return matches, scenario, nil
}

// Resolve returns the suite and the scenario (test case) that a command-line argument names. It
// accepts these forms:
//
//	raft                    a lab
//	raft/TestFigure82C      a scenario of a lab
//	./mypkg                 a package directory
//	./mypkg/TestFigure82C   a scenario of a package
//
// The scenario is "" if arg names none. Resolve does not check that the scenario exists.
func (c *Catalog) Resolve(ctx context.Context, arg string) (
	suite Suite, scenario string, err error) {
	if !IsPathArg(arg) {
		return c.resolveLab(ctx, strings.Trim(arg, "/"))
	}
	if suite, scenario, ok := c.resolveLibraryPath(ctx, arg); ok {
		return suite, scenario, nil
	}

	dir, scenario, err := splitDirArg(arg)
	if err != nil {
		return Suite{}, "", err
	}
	suite, err = c.resolveDir(ctx, dir)
	if err != nil {
		return Suite{}, "", err
	}
	return suite, scenario, nil
}

// resolveLab resolves an argument of the form "lab" or "lab/scenario".
func (c *Catalog) resolveLab(ctx context.Context, arg string) (Suite, string, error) {
	if lab, scenario, ok := cutSuiteName(c.Labs, arg); ok {
		return lab, scenario, nil
	}
	// The labs of the nested module are slow to list, so they are loaded only on demand.
	if err := c.LoadNestedModule(ctx); err != nil {
		return Suite{}, "", err
	}
	if lab, scenario, ok := cutSuiteName(c.Labs, arg); ok {
		return lab, scenario, nil
	}

	name, _, _ := strings.Cut(arg, "/")
	if dirExists(name) {
		return Suite{}, "", fmt.Errorf(
			"unknown suite %q; for the package in that directory, write ./%s", name, arg)
	}
	var labNames []string
	for _, lab := range c.Labs {
		labNames = append(labNames, lab.Name)
	}
	return Suite{}, "", suggest.Unknown("suite", name, labNames)
}

// cutSuiteName finds the candidate whose name is a prefix of arg, and returns the rest of arg as
// the scenario. The longest name wins: "raft/rsm" is a lab, not a scenario of the lab "raft".
func cutSuiteName(candidates []Suite, arg string) (suite Suite, scenario string, found bool) {
	for _, candidate := range candidates {
		rest, ok := strings.CutPrefix(arg+"/", candidate.Name+"/")
		if ok && len(candidate.Name) > len(suite.Name) {
			suite = candidate
			scenario = strings.TrimSuffix(rest, "/")
			found = true
		}
	}
	return suite, scenario, found
}

// resolveLibraryPath lets a user outside the library's source tree name one of the library's
// implementations by its path, such as "./raft/rafttest/tinyraft". It ignores paths that exist in
// the working directory.
func (c *Catalog) resolveLibraryPath(ctx context.Context, arg string) (
	suite Suite, scenario string, found bool) {
	if strings.HasPrefix(arg, "./"+NestedModuleDir+"/") {
		if err := c.LoadNestedModule(ctx); err != nil {
			return Suite{}, "", false
		}
	}

	var candidates []Suite
	for _, candidate := range c.Alternatives {
		if _, err := os.Stat(candidate.Name); err != nil {
			candidates = append(candidates, candidate)
		}
	}
	return cutSuiteName(candidates, arg)
}

// splitDirArg splits an argument such as "./mypkg/TestFigure82C" into an existing directory and an
// optional scenario.
func splitDirArg(arg string) (dir, scenario string, err error) {
	arg = strings.TrimRight(filepath.ToSlash(arg), "/")
	if dirExists(arg) {
		return arg, "", nil
	}

	parent, last := filepath.Split(arg)
	// Distinguish the name of a scenario from a mistyped directory.
	mayBeScenario := strings.HasPrefix(last, "Test") || IsPattern(last) ||
		len(TestFileNames(parent)) > 0
	if !dirExists(filepath.Clean(parent)) || !mayBeScenario {
		return "", "", fmt.Errorf("no directory %s", arg)
	}
	return strings.TrimRight(parent, "/"), last, nil
}

// resolveDir returns the suite for the package in dir.
func (c *Catalog) resolveDir(ctx context.Context, dir string) (Suite, error) {
	abs, err := filepath.Abs(dir)
	if err != nil {
		return Suite{}, err
	}
	if gotool.IsWithin(c.nestedDir, abs) {
		if err := c.LoadNestedModule(ctx); err != nil {
			return Suite{}, err
		}
	}

	packages, err := c.tool.In(abs).List(ctx, ".")
	if err != nil {
		return Suite{}, err
	}
	if len(packages) != 1 {
		return Suite{}, fmt.Errorf("%s is not one package", dir)
	}
	if err := checkTestable(dir, packages[0]); err != nil {
		return Suite{}, err
	}

	// In the library's source tree, "./raft" means the same as "raft".
	for _, lab := range c.Labs {
		if SameDir(lab.Dir, abs) {
			return lab, nil
		}
	}
	return c.newUserSuite(dir, packages[0]), nil
}

// checkTestable returns an error unless pkg, the package in dir, is in a module and has tests.
func checkTestable(dir string, pkg gotool.Package) error {
	if pkg.Dir == "" || pkg.ImportPath == "" {
		return fmt.Errorf("%s is not a package of a module", dir)
	}
	if pkg.HasTests() {
		return nil
	}
	if pkg.Error != nil {
		oneLine := strings.Join(strings.Fields(pkg.Error.Err), " ")
		return fmt.Errorf("%s: %s", dir, oneLine)
	}
	return fmt.Errorf("%s has no tests; main/docs/your-code.md shows how to run a suite", dir)
}
