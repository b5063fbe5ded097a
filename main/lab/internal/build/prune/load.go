// Package prune removes from Go packages all declarations that are unreachable from a given set of
// root declarations.
package prune

import (
	"context"
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"strings"

	"6.824/main/lab/internal/build/gotool"
)

// A Package is a Go package. The exported fields are those of "go list -json".
type Package struct {
	ImportPath     string
	Dir            string
	GoFiles        []string
	IgnoredGoFiles []string
	EmbedFiles     []string

	types *types.Package
	files []*sourceFile // nil unless the package is prunable
}

// A sourceFile is a parsed Go file.
type sourceFile struct {
	path   string
	text   []byte
	syntax *ast.File
}

// A Program is a set of type-checked packages.
type Program struct {
	Packages []*Package // in dependency order

	byPath map[string]*Package // keyed by import path
	fset   *token.FileSet
	info   *types.Info // covers only the prunable packages
}

// List returns the packages that match the patterns, and all their dependencies. Every package
// comes after the packages that it imports.
func List(ctx context.Context, tool gotool.Tool, patterns ...string) ([]*Package, error) {
	args := []string{"list", "-deps", "-json=ImportPath,Dir,GoFiles,IgnoredGoFiles,EmbedFiles"}
	out, err := tool.Output(ctx, append(args, patterns...)...)
	if err != nil {
		return nil, err
	}

	var packages []*Package
	decoder := json.NewDecoder(strings.NewReader(out))
	for decoder.More() {
		pkg := new(Package)
		if err := decoder.Decode(pkg); err != nil {
			return nil, err
		}
		packages = append(packages, pkg)
	}
	return packages, nil
}

// Load type-checks the packages returned by [List]. isPrunable selects the packages from which
// declarations may be removed. No other package may import a prunable package.
//
// Load reads source files rather than export data, because the user's Go toolchain may write
// export data in a newer format than this program can read.
func Load(packages []*Package, isPrunable func(importPath string) bool) (*Program, error) {
	prog := &Program{
		Packages: packages,
		byPath:   map[string]*Package{},
		fset:     token.NewFileSet(),
		info: &types.Info{
			Defs:      map[*ast.Ident]types.Object{},
			Uses:      map[*ast.Ident]types.Object{},
			Implicits: map[ast.Node]types.Object{},
			Types:     map[ast.Expr]types.TypeAndValue{},
		},
	}
	for _, pkg := range packages {
		if err := prog.loadPackage(pkg, isPrunable(pkg.ImportPath)); err != nil {
			return nil, err
		}
		prog.byPath[pkg.ImportPath] = pkg
	}
	return prog, nil
}

// loadPackage parses and type-checks pkg. Its imports must already be loaded.
func (p *Program) loadPackage(pkg *Package, prunable bool) error {
	var trees []*ast.File
	for _, name := range pkg.GoFiles {
		path := filepath.Join(pkg.Dir, name)
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		const mode = parser.ParseComments | parser.SkipObjectResolution
		tree, err := parser.ParseFile(p.fset, path, text, mode)
		if err != nil && prunable {
			return err
		}

		trees = append(trees, tree)
		if prunable {
			pkg.files = append(pkg.files, &sourceFile{path: path, text: text, syntax: tree})
		}
	}

	config := types.Config{Importer: mapImporter(p.byPath)}
	if !prunable {
		// Only the API of such a package matters. Ignore errors, which cgo and vendored imports
		// would cause.
		config.IgnoreFuncBodies = true
		config.Error = func(error) {}
		pkg.types, _ = config.Check(pkg.ImportPath, p.fset, trees, nil)
		return nil
	}

	var err error
	pkg.types, err = config.Check(pkg.ImportPath, p.fset, trees, p.info)
	return err
}

// A mapImporter is a [types.Importer] for packages that are already type-checked.
type mapImporter map[string]*Package

func (m mapImporter) Import(path string) (*types.Package, error) {
	if path == "unsafe" {
		return types.Unsafe, nil
	}
	if pkg := m[path]; pkg != nil {
		return pkg.types, nil
	}
	return nil, os.ErrNotExist
}
