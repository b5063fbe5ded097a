package mutate

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"

	"6.824/main/lab/internal/build/edit"
)

// The operators, as the names of mutants have them.
const (
	split     = "split"      // Unlock and Lock between two statements of a critical section
	dropSave  = "drop-save"  // skips a call whose name begins with persist or save
	dropCall  = "drop-call"  // skips any other call statement, a go statement or a send
	dropWrite = "drop-write" // skips the assignment to a field, or to one of its elements
	compare   = "compare"    // changes a comparison, such as < to <=
	dropCond  = "drop-cond"  // ignores an operand of && or ||, or fixes the condition of an if
	spawn     = "go"         // moves a call statement or a send into a goroutine
)

// Operators are the kinds of mutants.
var Operators = []string{split, dropSave, dropCall, dropWrite, compare, dropCond, spawn}

// Kinds of functions, by name.
var (
	saving     = regexp.MustCompile(`^(?i:persist|save)`)
	diagnostic = regexp.MustCompile(
		`(?i)print|debug|^(panic|fatal|assert|annotate)|^d?(log|trace|info|warn)(f|ln|ger)?$`)
)

// mutate makes the function's mutants.
func (fn *function) mutate(splits map[ast.Stmt]lock) {
	ast.PreorderStack(fn.decl.Body, nil, func(n ast.Node, stack []ast.Node) bool {
		path := append(stack, n)
		for i := 1; i < len(path); i++ {
			if _, ok := path[i].(*ast.LabeledStmt); ok { // a goto passes by what is before it
				fn.current = fn.decl.Body.Lbrace + 1
			} else if isListed(path[i], path[i-1]) {
				fn.current = path[i].Pos()
			}
		}
		if len(stack) == 0 {
			return true
		}
		parent := stack[len(stack)-1]
		if s, ok := parent.(*ast.IfStmt); ok && n == s.Cond && fn.isAssertion(s.Body) {
			return false
		}
		switch n := n.(type) {
		case *ast.GenDecl:
			return n.Tok == token.VAR
		case *ast.BinaryExpr:
			fn.binary(n)
		case *ast.IfStmt:
			if !fn.isAssertion(n.Body) { // a guard is never taken; any other if always is
				fn.force(n.Cond, !ends(n.Body.List, token.BREAK, token.CONTINUE, token.GOTO))
			}
		}
		s, ok := n.(ast.Stmt)
		if !ok || !isListed(n, parent) {
			return true
		}
		if fn.onlyPrints(s) {
			return false
		}
		if l, ok := splits[s]; ok {
			fn.add(split, "unlocks and locks again before the line",
				edit.Insert(s.Pos(), l.owner+l.release+"; "+l.owner+l.acquire+"; "))
		}
		fn.statement(s)
		return true
	})
}

// statements returns the statements of a block or a case. Other nodes have none.
func statements(n ast.Node) []ast.Stmt {
	switch n := n.(type) {
	case *ast.BlockStmt:
		if len(n.List) > 0 {
			switch n.List[0].(type) {
			case *ast.CaseClause, *ast.CommClause:
				return nil
			}
		}
		return n.List
	case *ast.CaseClause:
		return n.Body
	case *ast.CommClause:
		return n.Body
	}
	return nil
}

// isListed reports whether n is a statement before which there may be another.
func isListed(n, parent ast.Node) bool {
	s, ok := n.(ast.Stmt)
	return ok && slices.Contains(statements(parent), s)
}

// ends reports whether the last of some statements is a return, or one of these branches.
func ends(list []ast.Stmt, branches ...token.Token) bool {
	if len(list) == 0 {
		return false
	}
	_, returns := list[len(list)-1].(*ast.ReturnStmt)
	branch, ok := list[len(list)-1].(*ast.BranchStmt)
	return returns || (ok && slices.Contains(branches, branch.Tok))
}

// called returns the call that a statement consists of, the name of its function, and that of the
// package if it is imported. The call is nil for any other statement.
func (f *file) called(s ast.Stmt) (call *ast.CallExpr, pkg, name string) {
	if x, ok := s.(*ast.ExprStmt); ok {
		call, _ = x.X.(*ast.CallExpr)
	}
	if call == nil {
		return nil, "", ""
	}
	switch fun := call.Fun.(type) {
	case *ast.Ident:
		name = fun.Name
	case *ast.SelectorExpr:
		id, _ := fun.X.(*ast.Ident)
		if _, ok := f.info.Uses[id].(*types.PkgName); ok {
			pkg = id.Name
		}
		name = fun.Sel.Name
	}
	return call, pkg, name
}

// onlyPrints reports whether a statement only prints or aborts, or was added by package course.
func (f *file) onlyPrints(s ast.Stmt) bool {
	call, pkg, name := f.called(s)
	return call != nil && (diagnostic.MatchString(name) || pkg == "log" || pkg == "slog" ||
		(pkg == "os" && name == "Exit") || strings.HasPrefix(f.source(call), "labloop"))
}

// isAssertion reports whether a block is that of an assertion, whose condition decides nothing in
// correct code.
func (f *file) isAssertion(b *ast.BlockStmt) bool {
	return len(b.List) > 0 &&
		!slices.ContainsFunc(b.List, func(s ast.Stmt) bool { return !f.onlyPrints(s) })
}

func around(n ast.Node, before, after string) []edit.Edit {
	return []edit.Edit{edit.Insert(n.Pos(), before), edit.Insert(n.End(), after)}
}

// drop adds the mutant that skips a statement. The statement stays, so its names are still used.
func (fn *function) drop(operator, change string, s ast.Stmt) {
	fn.add(operator, change, around(s, "if false { ", " }")...)
}

// statement adds the mutants that drop a statement or move it into a goroutine.
func (fn *function) statement(s ast.Stmt) {
	switch s := s.(type) {
	case *ast.ExprStmt:
		call, pkg, name := fn.called(s)
		if call == nil || locking.MatchString(name) { // an unpaired Unlock is no subtle bug
			return
		}
		if saving.MatchString(name) {
			fn.drop(dropSave, "drops the save", s)
		} else {
			fn.drop(dropCall, "drops the call", s)
		}
		if pkg == "" && name != "Wait" && types.Universe.Lookup(name) == nil {
			fn.add(spawn, "calls in a goroutine", edit.Insert(s.Pos(), "go "))
		}
	case *ast.GoStmt:
		fn.drop(dropCall, "drops the goroutine", s)
	case *ast.SendStmt:
		fn.drop(dropCall, "drops the send", s)
		fn.add(spawn, "sends in a goroutine", around(s, "go func() { ", " }()")...)
	case *ast.IncDecStmt:
		if isField(s.X) {
			fn.drop(dropWrite, "does not set "+types.ExprString(s.X), s)
		}
	case *ast.AssignStmt:
		for i, x := range s.Lhs {
			change := "does not set " + types.ExprString(x)
			switch {
			case !isField(x):
			case len(s.Lhs) == 1 && fn.hasEffect(s.Rhs[0]):
				fn.add(dropWrite, change, edit.Insert(s.Pos(), "if false { _ = "),
					edit.Replace(s.TokPos, len(s.Tok.String()), "}; _ ="))
			case len(s.Lhs) == 1:
				fn.drop(dropWrite, change, s)
			case fn.line(s.Pos()) == fn.line(s.End()):
				fn.add(dropWrite, change,
					around(s, "if false { ", " } else { "+fn.without(s, i)+" }")...)
			}
		}
	}
}

// isField reports whether x is a field, or an element of one.
func isField(x ast.Expr) bool {
	if element, ok := x.(*ast.IndexExpr); ok {
		return isField(element.X)
	}
	_, ok := x.(*ast.SelectorExpr)
	return ok
}

// hasEffect reports whether x calls a function or receives from a channel, so that it must still
// be evaluated when its value is dropped. It is false if x may edit a slice in place, since that
// is a part of the write.
func (f *file) hasEffect(x ast.Expr) bool {
	effect, appends := false, false
	ast.Inspect(x, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncLit:
			return false
		case *ast.UnaryExpr:
			effect = effect || n.Op == token.ARROW
		case *ast.CallExpr:
			name := types.ExprString(n.Fun)
			appends = appends || name == "append" || strings.HasPrefix(name, "slices.")
			effect = effect || types.Universe.Lookup(name) == nil && !f.info.Types[n.Fun].IsType()
		}
		return true
	})
	return effect && !appends
}

// without returns an assignment to several variables without its i-th.
func (f *file) without(s *ast.AssignStmt, i int) string {
	var left, right []string
	for _, x := range s.Lhs {
		left = append(left, f.source(x))
	}
	for _, x := range s.Rhs {
		right = append(right, f.source(x))
	}
	left[i] = "_"
	if len(right) > 1 && !f.hasEffect(s.Rhs[i]) {
		left = slices.Delete(left, i, i+1)
		right = slices.Delete(right, i, i+1)
	}
	return strings.Join(left, ", ") + " = " + strings.Join(right, ", ")
}

// nearby has, for each comparison, those whose result differs in only one of the cases less, equal
// and greater.
var nearby = map[token.Token][]token.Token{
	token.LSS: {token.LEQ}, token.LEQ: {token.LSS}, token.GTR: {token.GEQ}, token.GEQ: {token.GTR},
	token.EQL: {token.LEQ, token.GEQ}, token.NEQ: {token.LSS, token.GTR}}

var opposite = map[token.Token]token.Token{token.EQL: token.NEQ, token.NEQ: token.EQL}

// binary adds the mutants of a comparison, or those that drop an operand of && or ||.
func (fn *function) binary(x *ast.BinaryExpr) {
	if x.Op == token.LAND || x.Op == token.LOR {
		for _, operand := range []ast.Expr{x.X, x.Y} {
			if b, ok := ast.Unparen(operand).(*ast.BinaryExpr); !ok || b.Op != x.Op {
				fn.force(operand, x.Op == token.LAND)
			}
		}
	}
	others := nearby[x.Op]
	if not, ok := opposite[x.Op]; ok && !(fn.isCounter(x.X) && fn.isCounter(x.Y)) {
		others = []token.Token{not}
	}
	for _, op := range others {
		change := fmt.Sprintf("asks %s %s %s", types.ExprString(x.X), op, types.ExprString(x.Y))
		text := op.String()
		if strings.HasPrefix(fn.text[fn.offset(x.OpPos)+len(x.Op.String()):], "-") {
			text += " " // a<-1 would be a send
		}
		fn.add(compare, change, edit.Replace(x.OpPos, len(x.Op.String()), text))
	}
}

// isCounter reports whether x is an integer, and no constant such as a role or "none".
func (f *file) isCounter(x ast.Expr) bool {
	t := f.info.Types[x]
	if t.Type == nil || t.Value != nil {
		return false
	}
	basic, ok := t.Type.Underlying().(*types.Basic)
	return ok && basic.Info()&types.IsInteger != 0
}

// force adds the mutant in which a condition has a fixed value. It is still evaluated, since it
// may be a call.
func (fn *function) force(cond ast.Expr, value bool) {
	change, rest := "never ", ") && false)"
	if value {
		change, rest = "always ", ") || true)"
	}
	fn.add(dropCond, change+types.ExprString(cond), around(cond, "((", rest)...)
}
