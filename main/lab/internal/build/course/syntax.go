package course

import (
	"go/ast"
	"go/token"
	"go/types"
	"iter"
	"regexp"

	"6.824/main/lab/internal/build/edit"
)

// parseFiles parses the files that exist, as far as it can. The compiler reports their errors.
func parseFiles(names []string) *source {
	s := &source{fset: token.NewFileSet()}
	for _, name := range names {
		if text, err := readText(name); err == nil {
			file, _ := edit.Parse(s.fset, name, text)
			s.files = append(s.files, file)
		}
	}
	return s
}

func parse(names []string) []*ast.File { return parseFiles(names).files }
func parseSource(dir string) *source   { return parseFiles(sources(dir)) }

// funcDecls yields the functions and methods that the files declare.
func funcDecls(files ...*ast.File) iter.Seq[*ast.FuncDecl] {
	return func(yield func(*ast.FuncDecl) bool) {
		for _, file := range files {
			for _, decl := range file.Decls {
				if f, ok := decl.(*ast.FuncDecl); ok && !yield(f) {
					return
				}
			}
		}
	}
}

// qualifiedName returns the name of a function, or Type.Method.
func qualifiedName(f *ast.FuncDecl) string {
	if f.Recv.NumFields() > 0 {
		return typeOf(f.Recv.List[0].Type) + "." + f.Name.Name
	}
	return f.Name.Name
}

// declared returns the package-level names that the files declare, and their methods as
// Type.Method.
func declared(files []*ast.File) map[string]bool {
	names := map[string]bool{}
	for _, file := range files {
		for _, decl := range file.Decls {
			switch d := decl.(type) {
			case *ast.FuncDecl:
				names[qualifiedName(d)] = true
			case *ast.GenDecl:
				for _, spec := range d.Specs {
					switch s := spec.(type) {
					case *ast.TypeSpec:
						names[s.Name.Name] = true
					case *ast.ValueSpec:
						for _, id := range s.Names {
							names[id.Name] = true
						}
					}
				}
			}
		}
	}
	return names
}

// declares reports whether the files have a function with a name.
func declares(files []*ast.File, name string) bool {
	for f := range funcDecls(files...) {
		if qualifiedName(f) == name {
			return true
		}
	}
	return false
}

// registersOp reports whether code registers its type Op with gob under a name that is not the
// usual one: its own, or that of a pointer. A type can have only one.
func registersOp(files []*ast.File) bool {
	const pointer = `&Op\b|new\(Op\)|\(\*Op\)`
	other := regexp.MustCompile(`\.Register(\((` + pointer + `)|Name\(.*, (Op\b|` + pointer + `))`)
	for _, file := range files {
		for n := range ast.Preorder(file) {
			if call, ok := n.(*ast.CallExpr); ok && other.MatchString(types.ExprString(call)) {
				return true
			}
		}
	}
	return false
}
