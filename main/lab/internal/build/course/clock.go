package course

import (
	"fmt"
	"go/ast"
	"go/token"
	"iter"
	"slices"
	"strings"
	"time"

	"6.824/main/lab/internal/build/edit"
)

// clocks returns the edits for code that expects time to pass while it computes, which virtual
// time does not. See package labrpc/labtest/standin/clock.
func (w *writer) clocks(file *ast.File) []edit.Edit {
	if w.real() {
		return nil
	}
	edits := slices.Concat(spins(file), sleeps(file), stamps(file))
	if len(edits) == 0 {
		return nil
	}
	return append(edits, edit.Insert(file.Name.End(),
		fmt.Sprintf("; import labclock %q", w.kit.Path+"/labrpc/labtest/standin/clock")))
}

// sleeps returns the edits that make sleeps end a little late, as real ones do.
func sleeps(file *ast.File) (edits []edit.Edit) {
	for n := range ast.Preorder(file) {
		call := timeCall(file, n, "Sleep")
		if receive, ok := n.(*ast.UnaryExpr); ok && receive.Op == token.ARROW {
			call = timeCall(file, receive.X, "After")
		}
		if call != nil {
			edits = append(edits, edit.Insert(call.Lparen+1, "labclock.Late("),
				edit.Insert(call.Rparen, ")"))
		}
	}
	return edits
}

// units maps the methods of time.Time that are precise enough for an ID to their resolution.
var units = map[string]time.Duration{"UnixNano": time.Nanosecond, "Nanosecond": time.Nanosecond,
	"UnixMicro": time.Microsecond}

// stamps returns the edits that make results of time.Now distinct where they may be used as IDs:
// where they are only converted to numbers, and in the constructors of clerks and locks.
func stamps(file *ast.File) (edits []edit.Edit) {
	unit := map[ast.Node]time.Duration{} // the resolution to which a time is converted
	for n := range ast.Preorder(file) {
		switch n := n.(type) {
		case *ast.SelectorExpr:
			unit[n.X] = max(unit[n.X], units[n.Sel.Name])
		case *ast.CallExpr:
			f, ok := n.Fun.(*ast.SelectorExpr)
			if ok && slices.Contains([]string{"UTC", "Local", "In"}, f.Sel.Name) {
				unit[f.X] = unit[n]
			}
		}
	}
	for _, decl := range file.Decls {
		f, ok := decl.(*ast.FuncDecl)
		maker := ok && (strings.HasSuffix(f.Name.Name, "Clerk") || f.Name.Name == "MakeLock")
		for n := range ast.Preorder(decl) {
			if a, ok := n.(*ast.AssignStmt); ok && timeCall(file, a.Rhs[0], "Now") != nil {
				unit[a.Rhs[0]] = unitOfUses(decl, a.Lhs[0], unit)
			}
			if timeCall(file, n, "Now") == nil {
				continue
			}
			if maker {
				unit[n] = time.Microsecond
			}
			if unit[n] > 0 {
				edits = append(edits, edit.Insert(n.End(), ")"),
					edit.Insert(n.Pos(), fmt.Sprintf("labclock.Distinct(%d, ", unit[n])))
			}
		}
	}
	return edits
}

// unitOfUses returns the coarsest resolution to which a variable is converted, or 0 if it is also
// used in other ways.
func unitOfUses(scope ast.Node, variable ast.Expr,
	unit map[ast.Node]time.Duration) (coarsest time.Duration) {
	v, ok := variable.(*ast.Ident)
	if !ok {
		return 0
	}
	for n := range ast.Preorder(scope) {
		if use, ok := n.(*ast.Ident); ok && use != v && use.Name == v.Name {
			if unit[use] == 0 {
				return 0
			}
			coarsest = max(coarsest, unit[use])
		}
	}
	return coarsest
}

// timeCall returns n if it calls a function of package time, and else nil.
func timeCall(file *ast.File, n ast.Node, name string) *ast.CallExpr {
	call, ok := n.(*ast.CallExpr)
	if !ok {
		return nil
	}
	f, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || f.Sel.Name != name || !isImport(file, f.X, "time") {
		return nil
	}
	return call
}

// functions returns the bodies of a file's functions and function literals.
func functions(file *ast.File) iter.Seq[*ast.BlockStmt] {
	return func(yield func(*ast.BlockStmt) bool) {
		for n := range ast.Preorder(file) {
			var body *ast.BlockStmt
			switch n := n.(type) {
			case *ast.FuncDecl:
				body = n.Body
			case *ast.FuncLit:
				body = n.Body
			}
			if body != nil && !yield(body) {
				return
			}
		}
	}
}
