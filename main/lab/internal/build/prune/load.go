// Package prune cuts Go packages down to the declarations that given roots need.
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

// A Package is a package as go list describes it.
type Package struct {
	ImportPath, Dir                     string
	GoFiles, IgnoredGoFiles, EmbedFiles []string

	types *types.Package
	files []*file // none unless the package may be pruned
}

type file struct {
	path   string
	text   []byte
	syntax *ast.File
}

// A Program is a set of type-checked packages.
type Program struct {
	Packages []*Package // each after those that it imports

	byPath map[string]*Package
	fset   *token.FileSet
	info   *types.Info
}

// List returns the packages that match the patterns, each after all that it imports.
func List(ctx context.Context, tool gotool.Tool, patterns ...string) (all []*Package, err error) {
	out, err := tool.Output(ctx, append([]string{"list", "-deps",
		"-json=ImportPath,Dir,GoFiles,IgnoredGoFiles,EmbedFiles"}, patterns...)...)
	for dec := json.NewDecoder(strings.NewReader(out)); err == nil && dec.More(); {
		all = append(all, new(Package))
		err = dec.Decode(all[len(all)-1])
	}
	return all, err
}

// Load type-checks the result of [List]. A package that is not prunable must not import one that
// is.
//
// It reads source, not export data, whose format is that of the user's Go and may be newer.
func Load(packages []*Package, prunable func(importPath string) bool) (*Program, error) {
	p := &Program{Packages: packages, byPath: map[string]*Package{}, fset: token.NewFileSet(),
		info: &types.Info{Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{},
			Implicits: map[ast.Node]types.Object{}, Types: map[ast.Expr]types.TypeAndValue{}}}
	for _, pkg := range packages {
		if err := p.check(pkg, prunable(pkg.ImportPath)); err != nil {
			return nil, err
		}
		p.byPath[pkg.ImportPath] = pkg
	}
	return p, nil
}

func (p *Program) check(pkg *Package, prunable bool) (err error) {
	var trees []*ast.File
	for _, name := range pkg.GoFiles {
		f := &file{path: filepath.Join(pkg.Dir, name)}
		if f.text, err = os.ReadFile(f.path); err != nil {
			return err
		}
		f.syntax, err = parser.ParseFile(p.fset, f.path, f.text,
			parser.ParseComments|parser.SkipObjectResolution)
		if err != nil && prunable {
			return err
		}
		trees = append(trees, f.syntax)
		if prunable {
			pkg.files = append(pkg.files, f)
		}
	}
	config := types.Config{Importer: importer(p.byPath)}
	if prunable {
		pkg.types, err = config.Check(pkg.ImportPath, p.fset, trees, p.info)
		return err
	}
	// Only its API matters, not whether cgo and vendored packages resolve.
	config.IgnoreFuncBodies, config.Error = true, func(error) {}
	pkg.types, _ = config.Check(pkg.ImportPath, p.fset, trees, nil)
	return nil
}

type importer map[string]*Package

func (known importer) Import(path string) (*types.Package, error) {
	switch pkg := known[path]; {
	case path == "unsafe":
		return types.Unsafe, nil
	case pkg != nil:
		return pkg.types, nil
	}
	return nil, os.ErrNotExist
}
