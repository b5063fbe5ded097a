package course

import (
	"fmt"
	"go/ast"
	"path"
	"strconv"
	"strings"

	"6.824/main/lab/internal/build/edit"
)

// playgroundPackage is the path of the playground's package within the kit.
const playgroundPackage = "/main/lab/playground"

// guards returns the edits that turn exits and endless loops into panics, which the playground
// recovers from and shows with their source lines. A browser can't interrupt a loop, and an exit
// would end the whole playground.
func (w *writer) guards(file *ast.File) []edit.Edit {
	if !w.kit.Playground {
		return nil
	}
	edits := endlessLoops(file)
	for n := range ast.Preorder(file) {
		x, ok := n.(*ast.SelectorExpr)
		switch {
		case !ok:
		case isImport(file, x.X, "log") && strings.HasPrefix(x.Sel.Name, "Fatal"):
			edits = append(edits, edit.Replace(x.Sel.Pos(), len("Fatal"), "Panic"))
		case isImport(file, x.X, "os") && x.Sel.Name == "Exit":
			name := x.X.(*ast.Ident).Name // the file may have no other use for that package
			edits = append(edits, edit.Replace(x.Pos(), len(name), "labplay"),
				edit.Insert(file.FileEnd, "\nvar _ = "+name+".Args\n"))
		}
	}
	if len(edits) == 0 {
		return nil
	}
	return append(edits, edit.Insert(file.FileEnd, "\nvar _ labplay.Loop\n"),
		edit.Insert(file.Name.End(), fmt.Sprintf("; import labplay %q",
			w.kit.Path+playgroundPackage)))
}

// endlessLoops returns the edits that count the iterations of the loops that [spins] leaves out.
func endlessLoops(file *ast.File) (edits []edit.Edit) {
	for body := range functions(file) {
		ast.Inspect(body, func(n ast.Node) bool {
			if loop, ok := n.(*ast.ForStmt); ok && !mayWait(loop) {
				name := fmt.Sprint("labguard", len(edits))
				edits = append(edits, edit.Insert(body.Lbrace+1, " var "+name+" labplay.Loop; "),
					edit.Insert(loop.Body.Lbrace+1, " "+name+".Turn(); "))
			}
			_, another := n.(*ast.FuncLit)
			return !another
		})
	}
	return edits
}

// isImport reports whether x is the name under which a file imports a package.
func isImport(file *ast.File, x ast.Expr, pkg string) bool {
	id, ok := x.(*ast.Ident)
	for _, spec := range file.Imports {
		name := path.Base(pkg)
		if spec.Name != nil {
			name = spec.Name.Name
		}
		if ok && id.Name == name && spec.Path.Value == strconv.Quote(pkg) {
			return true
		}
	}
	return false
}
