package instrument

import (
	"fmt"
	"go/ast"
	"strings"

	"6.824/main/lab/internal/build/edit"
)

const printedPackage = "6.824/labrpc/labtest/standin/printed"

// writerFirst are the functions whose first argument is where a logger writes, with the number of
// their arguments. The simulator sees to the standard logger's default.
var writerFirst = map[string]int{"log.New": 3, "log.SetOutput": 1,
	"log/slog.NewTextHandler": 2, "log/slog.NewJSONHandler": 2}

// prints sends what the file prints or logs into the trace as well. own has the names that the
// package declares in place of the built-in print and println.
func (f *file) prints(own map[string]bool) {
	before := len(f.edits)
	fmtName := ""
	ast.Inspect(f.File, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.SelectorExpr:
			if name := n.Sel.Name; f.imported(n.X) == "fmt" &&
				(strings.HasPrefix(name, "Print") || strings.HasPrefix(name, "Fprint")) {
				fmtName = n.X.(*ast.Ident).Name
				f.edits = append(f.edits, edit.Replace(n.Pos(), len(fmtName), "labprinted"))
			}
		case *ast.CallExpr:
			if id, ok := n.Fun.(*ast.Ident); ok && isPrint(id) && !own[id.Name] {
				f.edits = append(f.edits, edit.Replace(id.Pos(), len("p"), "labprinted.BuiltinP"))
			}
			if fn, ok := n.Fun.(*ast.SelectorExpr); ok && len(n.Args) > 0 &&
				writerFirst[f.imported(fn.X)+"."+fn.Sel.Name] == len(n.Args) {
				f.insert(n.Args[0].Pos(), "labprinted.Log(")
				f.insert(n.Args[0].End(), ")")
			}
			f.writes(n)
		}
		return true
	})
	if len(f.edits) > before {
		f.insert(f.Name.End(), fmt.Sprintf("; import labprinted %q", printedPackage))
	}
	if fmtName != "" { // the file may have had no other use for it
		f.insert(f.FileEnd, "\nvar _ "+fmtName+".Stringer\n")
	}
}

// writes sends the text of a direct write to os.Stdout or os.Stderr into the trace as well.
func (f *file) writes(call *ast.CallExpr) {
	fn, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || len(call.Args) == 0 {
		return
	}
	isTerminal := func(e ast.Expr) bool {
		s, ok := e.(*ast.SelectorExpr)
		return ok && f.imported(s.X) == "os" && (s.Sel.Name == "Stdout" || s.Sel.Name == "Stderr")
	}
	switch name := fn.Sel.Name; {
	case name == "Write" && isTerminal(fn.X):
		f.insert(fn.X.Pos(), "labprinted.Log(")
		f.insert(fn.X.End(), ")")
	case name == "WriteString" && f.imported(fn.X) == "io" && isTerminal(call.Args[0]):
		f.insert(call.Args[0].Pos(), "labprinted.Log(")
		f.insert(call.Args[0].End(), ")")
	case name == "WriteString" && isTerminal(fn.X) && int(call.Lparen-fn.X.End()) == 1+len(name):
		f.insert(fn.X.Pos(), "labprinted.Fprint(")
		f.edits = append(f.edits, edit.Replace(fn.X.End(), len(".WriteString("), ", "))
	}
}

func isPrint(id *ast.Ident) bool { return id.Name == "print" || id.Name == "println" }

// ownPrints returns which of print and println the files mention without calling it. That is not
// possible with a built-in function, so they declare it.
func ownPrints(files []*file) map[string]bool {
	own := map[string]bool{}
	called := map[ast.Node]bool{}
	for _, f := range files {
		ast.Inspect(f.File, func(n ast.Node) bool {
			if call, ok := n.(*ast.CallExpr); ok {
				called[call.Fun] = true
			} else if id, ok := n.(*ast.Ident); ok && isPrint(id) && !called[id] {
				own[id.Name] = true
			}
			return true
		})
	}
	return own
}
