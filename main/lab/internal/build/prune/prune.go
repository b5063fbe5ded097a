package prune

import (
	"fmt"
	"go/ast"
	"go/format"
	"go/parser"
	"go/types"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Rules control which declarations [Program.Prune] keeps. Each function receives an import path
// and the name of a declaration. Methods are named "Type.Method".
type Rules struct {
	// IsRoot reports whether a declaration must be kept even if nothing refers to it.
	IsRoot func(pkg, name string) bool

	// IsCalledByReflection reports whether an exported method may be called by reflection, as an
	// RPC handler is. Such a method is kept whenever its type is kept. Other methods are kept only
	// if they are referred to, or could be called through an interface.
	IsCalledByReflection func(pkg, name string) bool

	// ShouldStub reports whether to replace a function's body with a stub that returns zero
	// values.
	ShouldStub func(pkg, name string) bool
}

// Prune removes the unreachable declarations from the prunable packages. It returns the contents
// of the remaining files, keyed by path, and changes nothing on disk.
//
// Files for other platforms are not type-checked, so their references are unknown. A package that
// has such files is therefore kept or removed as a whole.
func (p *Program) Prune(rules Rules) (map[string][]byte, error) {
	analysis := analyzeReachability(p, rules)

	contents := map[string][]byte{}
	for pkg := range analysis.keptPackages {
		for _, file := range pkg.files {
			if !slices.ContainsFunc(file.syntax.Decls, analysis.isKept) {
				continue
			}
			text, err := format.Source(analysis.printFile(file))
			if err != nil {
				return nil, fmt.Errorf("%s: %w", file.path, err)
			}
			contents[file.path] = text
		}

		for _, name := range slices.Concat(pkg.otherPlatformFiles(), pkg.EmbedFiles) {
			path := filepath.Join(pkg.Dir, name)
			data, err := os.ReadFile(path)
			if err != nil {
				return nil, err
			}
			contents[path] = data
		}
	}
	return contents, p.checkPruned(contents)
}

// checkPruned type-checks the pruned files, to verify that nothing necessary was removed.
func (p *Program) checkPruned(contents map[string][]byte) error {
	importer := mapImporter(maps.Clone(p.byPath))
	config := types.Config{Importer: importer}
	for _, pkg := range p.Packages {
		var trees []*ast.File
		for _, file := range pkg.files {
			text := contents[file.path]
			if text == nil {
				continue
			}
			tree, err := parser.ParseFile(p.fset, file.path, text, parser.SkipObjectResolution)
			if err != nil {
				return err
			}
			trees = append(trees, tree)
		}
		if len(trees) == 0 {
			continue
		}

		prunedPkg, err := config.Check(pkg.ImportPath, p.fset, trees, nil)
		if err != nil {
			return fmt.Errorf("too much was pruned: %w", err)
		}
		importer[pkg.ImportPath] = &Package{types: prunedPkg}
	}
	return nil
}

// otherPlatformFiles returns the package's non-test files that build constraints exclude.
func (pkg *Package) otherPlatformFiles() []string {
	return slices.DeleteFunc(slices.Clone(pkg.IgnoredGoFiles),
		func(name string) bool { return strings.HasSuffix(name, "_test.go") })
}
