package prune

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/format"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Prune returns what is left of the prunable packages, by file path. A package with files for
// other platforms stays whole or not at all, since there is no telling what those need.
func (p *Program) Prune(rules Rules) (left map[string][]byte, err error) {
	w := p.walk(rules)
	left = map[string][]byte{}
	for pkg := range w.reached {
		for _, f := range pkg.files {
			if !slices.ContainsFunc(f.syntax.Decls, func(d ast.Decl) bool { return w.kept[d] }) {
				continue
			}
			if left[f.path], err = format.Source(w.print(f)); err != nil {
				return nil, fmt.Errorf("%s: %w", f.path, err)
			}
		}
		for _, name := range append(pkg.variants(), pkg.EmbedFiles...) {
			path := filepath.Join(pkg.Dir, name)
			if left[path], err = os.ReadFile(path); err != nil {
				return nil, err
			}
		}
	}
	return left, p.verify(left)
}

// verify type-checks what is left.
func (p *Program) verify(left map[string][]byte) error {
	known := importer(maps.Clone(p.byPath))
	for _, pkg := range p.Packages {
		var trees []*ast.File
		for _, f := range pkg.files {
			if left[f.path] == nil {
				continue
			}
			tree, err := parser.ParseFile(p.fset, f.path, left[f.path],
				parser.SkipObjectResolution)
			if err != nil {
				return err
			}
			trees = append(trees, tree)
		}
		if trees == nil {
			continue
		}
		checked, err := (&types.Config{Importer: known}).Check(pkg.ImportPath, p.fset, trees, nil)
		if err != nil {
			return fmt.Errorf("too much was pruned: %w", err)
		}
		known[pkg.ImportPath] = &Package{types: checked}
	}
	return nil
}

// variants returns the package's files for other platforms.
func (pkg *Package) variants() []string {
	return slices.DeleteFunc(slices.Clone(pkg.IgnoredGoFiles),
		func(name string) bool { return strings.HasSuffix(name, "_test.go") })
}

func (pkg *Package) hasVariants() bool { return len(pkg.variants()) > 0 }

// print returns the kept declarations of a file with their comments. Other comments go, since they
// may describe what is gone.
func (w *walk) print(f *file) []byte {
	var b bytes.Buffer
	for line := range bytes.Lines(f.between(f.syntax.FileStart, f.syntax.Package)) {
		if bytes.HasPrefix(line, []byte("//go:")) {
			fmt.Fprintf(&b, "%s\n", line)
		}
	}
	fmt.Fprintf(&b, "package %s\n", f.syntax.Name)
	var imports []byte
	for _, spec := range f.syntax.Imports {
		if name := w.info.PkgNameOf(spec); w.imports[name] || name.Name() == "_" {
			imports = fmt.Appendf(imports, "%s\n", f.between(spec.Pos(), spec.End()))
		}
	}
	if imports != nil {
		fmt.Fprintf(&b, "\nimport (\n%s)\n", imports)
	}
	for _, decl := range f.syntax.Decls {
		switch {
		case w.emptied[decl]:
			fmt.Fprintf(&b, "\n%s\n", f.emptied(decl.(*ast.FuncDecl)))
		case w.kept[decl]:
			fmt.Fprintf(&b, "\n%s\n", f.between(start(decl), decl.End()))
		}
	}
	return b.Bytes()
}

// start returns where a declaration begins, with its doc comment.
func start(decl ast.Decl) token.Pos {
	if fn, ok := decl.(*ast.FuncDecl); ok && fn.Doc != nil {
		return fn.Doc.Pos()
	}
	if group, ok := decl.(*ast.GenDecl); ok && group.Doc != nil {
		return group.Doc.Pos()
	}
	return decl.Pos()
}

func (f *file) between(from, to token.Pos) []byte {
	return f.text[from-f.syntax.FileStart : to-f.syntax.FileStart]
}

// emptied returns a function with a body that only returns zero values.
func (f *file) emptied(fn *ast.FuncDecl) string {
	var zeros []string
	if results := fn.Type.Results; results != nil {
		for _, result := range results.List {
			if result.Names == nil {
				zeros = append(zeros, fmt.Sprintf("*new(%s)", types.ExprString(result.Type)))
			}
		}
	}
	return fmt.Sprintf("%s{ return %s } // left out", f.between(fn.Pos(), fn.Body.Pos()),
		strings.Join(zeros, ", "))
}
