package instrument

import (
	"go/ast"
	"path"
	"strconv"
)

// importsOf maps the local names of a file's imports to their paths.
func importsOf(syntax *ast.File) map[string]string {
	imports := map[string]string{}
	for _, spec := range syntax.Imports {
		name := path.Base(importPath(spec))
		if spec.Name != nil {
			name = spec.Name.Name
		}
		imports[name] = importPath(spec)
	}
	return imports
}

func importPath(spec *ast.ImportSpec) string {
	unquoted, _ := strconv.Unquote(spec.Path.Value) // the parser has checked the literal
	return unquoted
}

// importNamed returns the path of the import whose name is x, or "" if there is none.
func (f *file) importNamed(x ast.Expr) string {
	if id, ok := x.(*ast.Ident); ok {
		return f.imports[id.Name]
	}
	return ""
}

// packageOf is like [file.importNamed], but returns "" if the enclosing declaration has a variable
// of the same name. Raft code often has both a package and a variable named log.
func (f *file) packageOf(x ast.Expr) string {
	imported := f.importNamed(x)
	if imported == "" {
		return ""
	}
	for _, decl := range f.Decls {
		encloses := decl.Pos() <= x.Pos() && x.Pos() < decl.End()
		if encloses && declaredIn(decl)[rootName(x)] != nil {
			return ""
		}
	}
	return imported
}
