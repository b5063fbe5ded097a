package instrument

import (
	"go/ast"
	"strings"
)

// This file rewrites the calls that print or log, so that their text also appears in the trace of a
// run. The replacements are in printedPackage, which is imported as labprinted.

const printedPackage = "6.824/labrpc/labtest/standin/printed"

// loggerSetupArgCounts lists the functions that take a logger's io.Writer as their first argument.
// The value is the function's number of arguments. The default logger needs no rewriting, because
// the simulator redirects its output.
var loggerSetupArgCounts = map[string]int{
	"log.New":                 3,
	"log.SetOutput":           1,
	"log/slog.NewTextHandler": 2,
	"log/slog.NewJSONHandler": 2,
}

// redirectPrints rewrites the file's printing calls. shadowed contains "print" or "println" if the
// package redeclares that built-in function.
func (f *file) redirectPrints(shadowed map[string]bool) {
	editsBefore := len(f.edits)
	fmtName := ""
	for n := range ast.Preorder(f.File) {
		switch n := n.(type) {
		case *ast.SelectorExpr: // fmt.Printf becomes labprinted.Printf
			name := n.Sel.Name
			prints := strings.HasPrefix(name, "Print") || strings.HasPrefix(name, "Fprint")
			if prints && f.importNamed(n.X) == "fmt" {
				fmtName = lastName(n.X)
				f.replace(n.Pos(), fmtName, "labprinted")
			}
		case *ast.CallExpr: // println becomes labprinted.BuiltinPrintln
			if id, ok := n.Fun.(*ast.Ident); ok && isPrintName(id) && !shadowed[id.Name] {
				f.replace(id.Pos(), "print", "labprinted.BuiltinPrint")
			}
			f.redirectWriter(n)
		}
	}
	if len(f.edits) > editsBefore {
		f.addImport("labprinted", printedPackage)
	}
	if fmtName != "" { // keep the import of fmt in use
		f.insert(f.FileEnd, "\nvar _ "+fmtName+".Stringer\n")
	}
}

// redirectWriter rewrites a call that sets a logger's destination, or that writes directly to
// os.Stdout or os.Stderr.
func (f *file) redirectWriter(call *ast.CallExpr) {
	fun, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || len(call.Args) == 0 {
		return
	}
	name := fun.Sel.Name
	qualifiedName := f.importNamed(fun.X) + "." + name
	switch {
	case loggerSetupArgCounts[qualifiedName] == len(call.Args),
		qualifiedName == "io.WriteString" && f.isStandardStream(call.Args[0]):
		f.wrapWriter(call.Args[0])
	case name == "Write" && f.isStandardStream(fun.X):
		f.wrapWriter(fun.X)
	case name == "WriteString" && f.isStandardStream(fun.X):
		// os.Stdout.WriteString(s) becomes labprinted.Fprint(os.Stdout, s), unless white space
		// interrupts the text to be replaced.
		const method = ".WriteString("
		if int(call.Lparen+1-fun.X.End()) == len(method) {
			f.insert(fun.X.Pos(), "labprinted.Fprint(")
			f.replace(fun.X.End(), method, ", ")
		}
	}
}

// wrapWriter turns w into labprinted.Log(w).
func (f *file) wrapWriter(w ast.Expr) {
	f.insert(w.Pos(), "labprinted.Log(")
	f.insert(w.End(), ")")
}

// isStandardStream reports whether x is os.Stdout or os.Stderr.
func (f *file) isStandardStream(x ast.Expr) bool {
	selector, ok := x.(*ast.SelectorExpr)
	if !ok || f.importNamed(selector.X) != "os" {
		return false
	}
	return selector.Sel.Name == "Stdout" || selector.Sel.Name == "Stderr"
}

func isPrintName(id *ast.Ident) bool { return id.Name == "print" || id.Name == "println" }

// shadowedPrints returns which of the names print and println a package declares itself. A built-in
// function can only be called, so any other mention of its name implies a declaration.
func shadowedPrints(files []*file) map[string]bool {
	shadowed := map[string]bool{}
	isCalled := map[ast.Node]bool{}
	for _, f := range files {
		for n := range ast.Preorder(f.File) {
			switch n := n.(type) {
			case *ast.CallExpr:
				isCalled[n.Fun] = true
			case *ast.Ident:
				if isPrintName(n) && !isCalled[n] {
					shadowed[n.Name] = true
				}
			}
		}
	}
	return shadowed
}
