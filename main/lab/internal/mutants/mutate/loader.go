package mutate

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"os"
	"slices"

	"6.824/main/lab/internal/build/edit"
	"6.824/main/lab/internal/build/gotool"
)

// A loader parses and type-checks the packages whose source it was given. Types from the standard
// library and from downloaded modules remain unknown, which merely results in fewer mutants.
type loader struct {
	fset    *token.FileSet
	sources map[string]gotool.Code    // by import path
	loaded  map[string]*loadedPackage // by import path
}

// A loadedPackage is a package that has been parsed and type-checked.
type loadedPackage struct {
	types *types.Package
	info  *types.Info
	files []*file
}

func newLoader(sources map[string]gotool.Code) *loader {
	return &loader{fset: token.NewFileSet(), sources: sources, loaded: map[string]*loadedPackage{}}
}

// Import implements [types.Importer].
func (l *loader) Import(importPath string) (*types.Package, error) {
	if len(l.sources[importPath].Texts) == 0 {
		return nil, os.ErrNotExist
	}
	pkg, err := l.load(importPath)
	if err != nil {
		return nil, err
	}
	return pkg.types, nil
}

// load returns the package with the given import path. It fails only on a syntax error.
func (l *loader) load(importPath string) (*loadedPackage, error) {
	if pkg := l.loaded[importPath]; pkg != nil {
		return pkg, nil
	}
	pkg := &loadedPackage{info: &types.Info{
		Types: map[ast.Expr]types.TypeAndValue{},
		Defs:  map[*ast.Ident]types.Object{},
		Uses:  map[*ast.Ident]types.Object{},
	}}

	source := l.sources[importPath]
	var trees []*ast.File
	for _, path := range slices.Sorted(maps.Keys(source.Texts)) {
		tree, err := edit.Parse(l.fset, path, source.Texts[path])
		if err != nil {
			return nil, err
		}
		trees = append(trees, tree)
		pkg.files = append(pkg.files, &file{
			tree: tree,
			fset: l.fset,
			info: pkg.info,
			path: path,
			text: source.Texts[path],
			// The file may be an instrumented copy of the student's file. A //line directive then
			// makes its positions refer to the original.
			originalPath: l.fset.Position(tree.Package).Filename,
		})
	}

	// Unknown imports cause type errors. With an error handler, the checker continues past them.
	config := types.Config{Importer: l, IgnoreFuncBodies: !source.UnderTest, Error: func(error) {}}
	pkg.types, _ = config.Check(importPath, l.fset, trees, pkg.info)
	l.loaded[importPath] = pkg
	return pkg, nil
}
