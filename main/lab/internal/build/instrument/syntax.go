package instrument

import (
	"go/ast"
	"go/token"
	"go/types"
	"strings"
)

// This file has helpers that search and classify statements by their syntax.

// is reports whether a node has the type T.
func is[T ast.Node](n ast.Node) bool {
	_, ok := n.(T)
	return ok
}

// containsNode reports whether root or one of its descendants matches.
func containsNode(root ast.Node, match func(ast.Node) bool) bool {
	for n := range ast.Preorder(root) {
		if match(n) {
			return true
		}
	}
	return false
}

// containsOutsideClosures is like containsNode, but does not look into function literals.
func containsOutsideClosures(root ast.Node, match func(ast.Node) bool) bool {
	found := false
	ast.Inspect(root, func(n ast.Node) bool {
		if match(n) {
			found = true
		}
		return !found && !is[*ast.FuncLit](n)
	})
	return found
}

// immediateNodes returns, in preorder, the nodes that are evaluated as soon as root runs. It omits
// blocks, function literals, else branches and a loop's post statement. root may be nil.
func immediateNodes(root ast.Node) []ast.Node {
	if root == nil {
		return nil
	}
	var runsLater ast.Node
	if loop, ok := root.(*ast.ForStmt); ok {
		runsLater = loop.Post
	}
	var nodes []ast.Node
	ast.Inspect(root, func(n ast.Node) bool {
		isNested := is[*ast.BlockStmt](n) || is[*ast.FuncLit](n)
		isElseIf := is[*ast.IfStmt](n) && n != root
		if n == nil || n == runsLater || isNested || isElseIf {
			return false
		}
		nodes = append(nodes, n)
		return true
	})
	return nodes
}

// immediateCalls returns the calls among the [immediateNodes] of root.
func immediateCalls(root ast.Node) []*ast.CallExpr {
	var calls []*ast.CallExpr
	for _, n := range immediateNodes(root) {
		if call, ok := n.(*ast.CallExpr); ok {
			calls = append(calls, call)
		}
	}
	return calls
}

// isJump reports whether n is a return, break, continue, goto or fallthrough statement.
func isJump(n ast.Node) bool { return is[*ast.ReturnStmt](n) || is[*ast.BranchStmt](n) }

// isClause reports whether s is a case of a switch or a select.
func isClause(s ast.Stmt) bool { return is[*ast.CaseClause](s) || is[*ast.CommClause](s) }

// canAppendTo reports whether s is a call, receive, assignment, send or declaration after which
// code may be inserted. It excludes calls to panic, because code after a final panic would cause a
// "missing return" error.
func canAppendTo(s ast.Stmt) bool {
	switch s := s.(type) {
	case *ast.ExprStmt:
		return !strings.HasPrefix(types.ExprString(s.X), "panic(")
	case *ast.AssignStmt, *ast.SendStmt, *ast.DeclStmt:
		return true
	}
	return false
}

// isSimpleStmt is like canAppendTo, but also accepts x++ and x--.
func isSimpleStmt(s ast.Stmt) bool { return canAppendTo(s) || is[*ast.IncDecStmt](s) }

// callOf returns the call that a statement consists of, or nil.
func callOf(n ast.Node) *ast.CallExpr {
	s, ok := n.(*ast.ExprStmt)
	if !ok {
		return nil
	}
	call, _ := s.X.(*ast.CallExpr)
	return call
}

// statementsOf returns the statements of a block or a clause, and nil for any other node.
func statementsOf(n ast.Node) []ast.Stmt {
	switch n := n.(type) {
	case *ast.BlockStmt:
		return n.List
	case *ast.CaseClause:
		return n.Body
	case *ast.CommClause:
		return n.Body
	}
	return nil
}

// targetsOf returns the expressions that a statement assigns to. It treats delete(m, k) as an
// assignment to an element of m, and returns an IndexExpr whose Index is nil.
func targetsOf(n ast.Node) []ast.Expr {
	switch s := n.(type) {
	case *ast.AssignStmt:
		return s.Lhs
	case *ast.IncDecStmt:
		return []ast.Expr{s.X}
	}
	call := callOf(n)
	if call != nil && len(call.Args) > 0 && types.ExprString(call.Fun) == "delete" {
		return []ast.Expr{&ast.IndexExpr{X: call.Args[0]}}
	}
	return nil
}

// valueAt returns the right-hand side that supplies an assignment's i-th target, or nil if there
// are no values. In a, b = f(), the call supplies both targets.
func valueAt(values []ast.Expr, i int) ast.Expr {
	if len(values) == 0 {
		return nil
	}
	return values[min(i, len(values)-1)]
}

// declaredIn maps each name that is declared within root to its initial value if it has one,
// otherwise to its type, and otherwise to the identifier itself. It ignores scopes, so the first
// declaration of a name wins.
func declaredIn(root ast.Node) map[string]ast.Expr {
	declared := map[string]ast.Expr{}
	declare := func(name, description ast.Expr) {
		if id, ok := name.(*ast.Ident); ok && declared[id.Name] == nil {
			declared[id.Name] = description
		}
	}
	for n := range ast.Preorder(root) {
		switch n := n.(type) {
		case *ast.Field:
			for _, name := range n.Names {
				declare(name, n.Type)
			}
		case *ast.ValueSpec:
			for i, name := range n.Names {
				declare(name, initialValue(n, i))
			}
		case *ast.AssignStmt:
			if n.Tok == token.DEFINE {
				for i, name := range n.Lhs {
					declare(name, valueAt(n.Rhs, i))
				}
			}
		case *ast.RangeStmt:
			if n.Tok == token.DEFINE {
				declare(n.Key, n.Key)
				declare(n.Value, n.Value)
			}
		}
	}
	return declared
}

// initialValue returns the value of a declaration's i-th name, which is T{} for "var x T". For a
// nil pointer, or a constant with an implicit value, it returns the name itself.
func initialValue(spec *ast.ValueSpec, i int) ast.Expr {
	if len(spec.Values) > 0 {
		return valueAt(spec.Values, i)
	}
	if spec.Type == nil || is[*ast.StarExpr](spec.Type) {
		return spec.Names[i]
	}
	return &ast.CompositeLit{Type: spec.Type}
}
