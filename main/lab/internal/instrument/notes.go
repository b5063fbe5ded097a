package instrument

import (
	"fmt"
	"go/ast"
	"go/token"
	"regexp"
)

// This file marks the lines that a report quotes when a server breaks a rule: see stall.Note.

// noteHandler marks the first line of a method that has the form of an RPC handler.
func (f *file) noteHandler(fn *ast.FuncDecl) {
	if fn.Recv != nil && fn.Name.IsExported() && fn.Type.Results == nil &&
		fn.Type.Params.NumFields() == 2 {
		f.note(fn.Body.Lbrace+1, place{fn.Name.Name, fn.Pos()}, true)
	}
}

// saves matches the names of functions that write a server's state to its disk.
var saves = regexp.MustCompile(`(?i)^(persist|save)`)

// noteStatement marks a statement that assigns to fields, or that saves state.
func (f *file) noteStatement(s ast.Stmt) {
	var changed []ast.Expr
	switch s := s.(type) {
	case *ast.AssignStmt:
		changed = s.Lhs
	case *ast.IncDecStmt:
		changed = []ast.Expr{s.X}
	case *ast.ExprStmt:
		call, ok := s.X.(*ast.CallExpr)
		if !ok {
			return
		}
		if id, ok := call.Fun.(*ast.Ident); ok && id.Name == "delete" && len(call.Args) > 0 {
			changed = call.Args[:1]
		} else if saves.MatchString(fieldName(call.Fun)) && !saves.MatchString(f.fn.Name.Name) {
			changed = []ast.Expr{call.Fun} // the outermost call says the most
		}
	}
	for _, x := range changed {
		if name := fieldName(x); name != "" {
			f.note(s.Pos(), place{name, s.Pos()}, false)
		}
	}
}

// fieldName returns the name of the field or method that x selects, or of which x is an element.
// It returns "" for any other expression.
func fieldName(x ast.Expr) string {
	switch x := ast.Unparen(x).(type) {
	case *ast.SelectorExpr:
		return x.Sel.Name
	case *ast.IndexExpr:
		return fieldName(x.X)
	}
	return ""
}

// note inserts a statement at a position that records that p was reached.
func (f *file) note(at token.Pos, p place, handler bool) {
	f.insert(at, fmt.Sprintf("labstall.Pass(&%sNotes[%d]); ", f.table, len(f.notes)))
	f.notes = append(f.notes, fmt.Sprintf("{Place: %s, Func: %q, Handler: %t},\n",
		f.literal(p), f.fn.Name.Name, handler))
}
