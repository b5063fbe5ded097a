package prune

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"strings"
)

// printFile returns the unformatted source of a file without its unreachable declarations and
// unused imports. Kept declarations retain their comments. All other comments are dropped, because
// they may describe removed code.
func (r *reachability) printFile(file *sourceFile) []byte {
	var buf bytes.Buffer

	// Above the package clause, keep only directives such as //go:build.
	header := file.textBetween(file.syntax.FileStart, file.syntax.Package)
	for line := range bytes.Lines(header) {
		if bytes.HasPrefix(line, []byte("//go:")) {
			fmt.Fprintf(&buf, "%s\n", line)
		}
	}
	fmt.Fprintf(&buf, "package %s\n", file.syntax.Name)

	var imports []byte
	for _, spec := range file.syntax.Imports {
		pkgName := r.prog.info.PkgNameOf(spec)
		if r.usedImports[pkgName] || pkgName.Name() == "_" {
			imports = fmt.Appendf(imports, "%s\n", file.textBetween(spec.Pos(), spec.End()))
		}
	}
	if len(imports) > 0 {
		fmt.Fprintf(&buf, "\nimport (\n%s)\n", imports)
	}

	for _, decl := range file.syntax.Decls {
		switch {
		case r.stubbedDecls[decl]:
			fmt.Fprintf(&buf, "\n%s\n", file.printStub(decl.(*ast.FuncDecl)))
		case r.keptDecls[decl]:
			fmt.Fprintf(&buf, "\n%s\n", file.textBetween(startWithDoc(decl), decl.End()))
		}
	}
	return buf.Bytes()
}

// startWithDoc returns the position at which decl begins, including its doc comment.
func startWithDoc(decl ast.Decl) token.Pos {
	if fn, ok := decl.(*ast.FuncDecl); ok && fn.Doc != nil {
		return fn.Doc.Pos()
	}
	if group, ok := decl.(*ast.GenDecl); ok && group.Doc != nil {
		return group.Doc.Pos()
	}
	return decl.Pos()
}

func (f *sourceFile) textBetween(start, end token.Pos) []byte {
	return f.text[start-f.syntax.FileStart : end-f.syntax.FileStart]
}

// printStub returns the source of fn with a body that only returns zero values:
//
//	func Load() (int, error) { return *new(int), *new(error) } // left out
func (f *sourceFile) printStub(fn *ast.FuncDecl) string {
	var zeroValues []string
	if results := fn.Type.Results; results != nil {
		for _, result := range results.List {
			if result.Names == nil { // named results need only a bare return
				zeroValues = append(zeroValues, "*new("+types.ExprString(result.Type)+")")
			}
		}
	}
	signature := f.textBetween(fn.Pos(), fn.Body.Pos())
	return fmt.Sprintf("%s{ return %s } // left out", signature, strings.Join(zeroValues, ", "))
}
