package suites

import (
	"context"
	"errors"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/syllabus"
	"6.824/main/lab/internal/build/gotool"
)

const (
	// Module is the path of this library's main module.
	Module = "6.824"

	// NestedModule is the path of the nested module with the labs that the course has added since
	// 2024. It must have this path, because students' code imports its packages by that name.
	NestedModule = "6.5840"

	// NestedModuleDir is the directory of the nested module, relative to the main module.
	NestedModuleDir = "main/" + NestedModule

	// labtestPackage is the test framework, which every conformance suite imports.
	labtestPackage = Module + "/labrpc/labtest"
)

// A Catalog lists the packages of this library whose tests run a conformance suite.
type Catalog struct {
	Root         string  // the root directory of the main module
	Labs         []Suite // the reference implementation of each lab
	Alternatives []Suite // other implementations that run a lab's conformance suite

	tool         gotool.Tool
	nestedDir    string // the directory of the nested module, or "" if the source tree lacks it
	nestedLoaded bool   // whether the nested module's packages have been added
}

// Load returns the catalog of the main module. [Catalog.LoadNestedModule] adds the nested module.
func Load(ctx context.Context, tool gotool.Tool) (*Catalog, error) {
	packages, err := tool.List(ctx, Module+"/...")
	if err != nil {
		return nil, err
	}
	if len(packages) == 0 {
		return nil, errors.New("module " + Module +
			" not found: run lab in its source tree, or in a module that requires it")
	}

	catalog := &Catalog{tool: tool}
	if module := packages[0].Module; module != nil {
		catalog.Root = module.Dir
		nestedDir := filepath.Join(module.Dir, NestedModuleDir)
		if _, err := os.Stat(filepath.Join(nestedDir, "go.mod")); err == nil {
			catalog.nestedDir = nestedDir
		}
	}
	catalog.addPackages(packages)
	return catalog, nil
}

// LoadNestedModule adds the labs of the nested module to the catalog. It is as slow as [Load], so
// call it only if all labs are needed or a name was not found.
func (c *Catalog) LoadNestedModule(ctx context.Context) error {
	if c.nestedDir == "" || c.nestedLoaded {
		return nil
	}
	packages, err := c.tool.In(c.nestedDir).List(ctx, NestedModule+"/...")
	if err != nil {
		return err
	}
	c.addPackages(packages)
	c.nestedLoaded = true
	return nil
}

// SetTool sets the go command with which the catalog lists packages from now on.
func (c *Catalog) SetTool(tool gotool.Tool) { c.tool = tool }

// AlternativesWithMutants returns the implementations that have mutants (patches that inject
// bugs), other than the reference implementations.
func (c *Catalog) AlternativesWithMutants() []Suite {
	var withMutants []Suite
	for _, suite := range c.Alternatives {
		if suite.hasMutants() {
			withMutants = append(withMutants, suite)
		}
	}
	return withMutants
}

// addPackages adds the packages of one module whose tests run a conformance suite.
func (c *Catalog) addPackages(packages []gotool.Package) {
	conformanceDirs := map[string]string{} // keyed by import path
	for _, pkg := range packages {
		if slices.Contains(pkg.Imports, labtestPackage) {
			conformanceDirs[pkg.ImportPath] = pkg.Dir
		}
	}

	for _, pkg := range packages {
		conformancePath := conformanceImport(pkg, conformanceDirs)
		if conformancePath == "" || conformancePath == pkg.ImportPath {
			continue
		}
		suite := c.newLibrarySuite(pkg)
		if strings.Contains(pkg.ImportPath, "/internal/") && !suite.hasMutants() {
			continue // a helper package, not an implementation
		}
		// A reference implementation is the parent package of its conformance suite, as raft is of
		// raft/rafttest.
		if path.Dir(conformancePath) != pkg.ImportPath {
			c.Alternatives = append(c.Alternatives, suite)
			continue
		}
		if _, isConformance := conformanceDirs[pkg.ImportPath]; isConformance {
			continue // a conformance suite whose tests use one of its own subpackages
		}
		suite.Name = labName(pkg.ImportPath)
		suite.ConformanceDir = conformanceDirs[conformancePath]
		c.Labs = append(c.Labs, suite)
	}

	// A conformance suite is not an implementation, even if its tests import another suite.
	for _, lab := range c.Labs {
		c.Alternatives = slices.DeleteFunc(c.Alternatives,
			func(s Suite) bool { return s.Dir == lab.ConformanceDir })
	}
}

// conformanceImport returns the import path of the conformance suite that the tests of pkg import,
// or "". If they import several, it prefers a direct subpackage of pkg, because a lab's suite may
// build on other suites.
func conformanceImport(pkg gotool.Package, conformanceDirs map[string]string) string {
	best := ""
	for _, importPath := range slices.Concat(pkg.TestImports, pkg.XTestImports) {
		if _, ok := conformanceDirs[importPath]; !ok {
			continue
		}
		if best == "" || path.Dir(importPath) == pkg.ImportPath {
			best = importPath
		}
	}
	return best
}

// newLibrarySuite returns the suite for a package of this library, named after the package's
// directory in the source tree.
func (c *Catalog) newLibrarySuite(pkg gotool.Package) Suite {
	if rel, isNested := strings.CutPrefix(pkg.ImportPath, NestedModule+"/"); isNested {
		suite := newSuite("./"+NestedModuleDir+"/"+rel, pkg)
		suite.BuildDir = c.nestedDir
		return suite
	}
	return newSuite("./"+strings.TrimPrefix(pkg.ImportPath, Module+"/"), pkg)
}

// labName returns the command-line name of the lab with the given import path:
//
//	6.824/raft/rsm               raft/rsm
//	6.824/main/agreement/paxos   paxos
//	6.5840/kvsrv1                kvsrv
//	6.5840/kvsrv1/lock           lock
//
// A lab of the course has its name in any source tree, also in one that lacks the other labs.
func labName(importPath string) string {
	if lab := syllabus.WithReference(importPath); lab.Name != "" {
		return lab.Name
	}
	_, rel, _ := strings.Cut(importPath, "/")
	return strings.TrimPrefix(rel, "main/agreement/")
}
