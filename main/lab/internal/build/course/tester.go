package course

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"6.824/main/lab/internal/build/edit"
)

// withoutTester blanks out the tester's functions in a package's files, which texts holds by path.
// In 2026, package mr has a file that is not named _test.go, but imports testing and starts
// programs. Functions that the other files use, such as RandString, are kept.
func withoutTester(texts map[string][]byte) {
	fset := token.NewFileSet()
	testers := map[string]*ast.File{}
	var files []*ast.File
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		file, err := edit.Parse(fset, name, texts[name])
		if err != nil {
			return // the caller reports it
		}
		files = append(files, file)
		if slices.ContainsFunc(file.Imports,
			func(spec *ast.ImportSpec) bool { return spec.Path.Value == `"testing"` }) {
			testers[name] = file
		}
	}
	unused := map[token.Pos]*ast.FuncDecl{} // by the position of the name
	for _, file := range testers {
		for _, decl := range file.Decls {
			if f, ok := decl.(*ast.FuncDecl); ok && f.Recv == nil && f.Name.Name != "init" {
				unused[f.Name.Pos()] = f
			}
		}
	}
	// Resolve the names: a student's method or variable may share one with a tester's function.
	info := types.Info{Uses: map[*ast.Ident]types.Object{}}
	_, _ = (&types.Config{Error: func(error) {}}).Check("", fset, files, &info) // without imports
	var keep func(ast.Node)
	keep = func(n ast.Node) {
		for n := range ast.Preorder(n) {
			if id, ok := n.(*ast.Ident); ok && info.Uses[id] != nil {
				if f := unused[info.Uses[id].Pos()]; f != nil {
					delete(unused, f.Name.Pos())
					keep(f)
				}
			}
		}
	}
	for _, file := range files {
		for _, decl := range file.Decls {
			if f, ok := decl.(*ast.FuncDecl); !ok || unused[f.Name.Pos()] == nil {
				keep(decl)
			}
		}
	}
	for name, file := range testers {
		blankUnused(texts[name], file, unused)
	}
}

// semicolon matches an explicit semicolon after a declaration, which must be blanked with it.
var semicolon = regexp.MustCompile(`^([ \t]|/\*[^*]*\*/)*;`)

// blankUnused replaces the unused functions with spaces, and then the imports that only they used.
func blankUnused(text []byte, file *ast.File, unused map[token.Pos]*ast.FuncDecl) {
	blank := func(n ast.Node) {
		end := int(n.End() - file.FileStart)
		end += len(semicolon.Find(text[end:]))
		for i := int(n.Pos() - file.FileStart); i < end; i++ {
			if text[i] != '\n' {
				text[i] = ' '
			}
		}
	}
	qualifiers := map[string]bool{"_": true, ".": true}
	ast.Inspect(file, func(n ast.Node) bool {
		if f, ok := n.(*ast.FuncDecl); ok && unused[f.Name.Pos()] != nil {
			blank(f)
			return false
		}
		if x, ok := n.(*ast.SelectorExpr); ok {
			if id, ok := x.X.(*ast.Ident); ok {
				qualifiers[id.Name] = true
			}
		}
		return true
	})
	for _, decl := range file.Decls {
		d, ok := decl.(*ast.GenDecl)
		if !ok || d.Tok != token.IMPORT {
			continue
		}
		for _, spec := range d.Specs {
			switch {
			case qualifiers[importedAs(spec.(*ast.ImportSpec))]:
			case d.Lparen.IsValid():
				blank(spec)
			default:
				blank(d)
			}
		}
	}
}

// importedAs returns the name that a file has for an imported package.
func importedAs(spec *ast.ImportSpec) string {
	if spec.Name != nil {
		return spec.Name.Name
	}
	name, _ := strconv.Unquote(spec.Path.Value)
	return likelyName(name)
}

// likelyName guesses the name of a package from its import path.
func likelyName(importPath string) string {
	return strings.TrimPrefix(path.Base(majorVersion.ReplaceAllString(importPath, "")), "go.")
}

var majorVersion = regexp.MustCompile(`/v\d+$`)
