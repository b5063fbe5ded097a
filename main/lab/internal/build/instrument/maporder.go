package instrument

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

// dependsOnMapOrder reports whether the result of a loop over a map may depend on the order of its
// iterations, which would make replicas diverge. That is the case if the loop returns a value
// computed from its own variables, or stores such a value in an outer variable that is not sorted
// afterwards:
//
//	for gid := range groups { gids = append(gids, gid) }
func (f *file) dependsOnMapOrder(loop *ast.RangeStmt) bool {
	loopLocals := declaredIn(loop)
	sorted := f.sortedAfter(loop.End())
	usesLoopLocal := func(x ast.Expr) bool {
		return containsNode(x, func(n ast.Node) bool {
			id, ok := n.(*ast.Ident)
			return ok && loopLocals[id.Name] != nil
		})
	}
	return containsNode(loop.Body, func(n ast.Node) bool {
		switch s := n.(type) {
		case *ast.ReturnStmt:
			return slices.ContainsFunc(s.Results, usesLoopLocal)
		case *ast.AssignStmt:
			target := s.Lhs[0]
			setsOuter := s.Tok == token.ASSIGN && loopLocals[rootName(target)] == nil
			isOrderIndependent := isIndexedByKey(target, loop) || sorted[rootName(target)]
			return setsOuter && !isOrderIndependent && slices.ContainsFunc(s.Rhs, usesLoopLocal)
		}
		return false
	})
}

// isIndexedByKey reports whether x is an element such as other[k], where k is the loop's key.
func isIndexedByKey(x ast.Expr, loop *ast.RangeStmt) bool {
	element, ok := x.(*ast.IndexExpr)
	return ok && loop.Key != nil && rootName(element.Index) == rootName(loop.Key)
}

// deterministicSorts lists the functions whose result does not depend on the input order. A sort
// with a custom comparison may leave ties in their original order.
var deterministicSorts = []string{"sort.Ints", "sort.Strings", "slices.Sort"}

// sortedAfter returns the names of the variables that the current function sorts after a position.
func (f *file) sortedAfter(pos token.Pos) map[string]bool {
	sorted := map[string]bool{}
	for n := range ast.Preorder(f.body) {
		call, ok := n.(*ast.CallExpr)
		if !ok || call.Pos() <= pos || len(call.Args) != 1 {
			continue
		}
		if slices.Contains(deterministicSorts, types.ExprString(call.Fun)) {
			sorted[rootName(call.Args[0])] = true
		}
	}
	return sorted
}
