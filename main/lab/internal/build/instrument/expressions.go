package instrument

import (
	"go/ast"
	"go/token"
)

// This file has purely syntactic helpers that extract the parts of an expression. They all accept
// nil.

// baseOf returns the operand v of the expressions v.f, v[i], v[i:j], *v, &v and (v). It returns
// nil for any other expression.
func baseOf(x ast.Expr) ast.Expr {
	switch x := x.(type) {
	case *ast.ParenExpr:
		return x.X
	case *ast.SelectorExpr:
		return x.X
	case *ast.IndexExpr:
		return x.X
	case *ast.SliceExpr:
		return x.X
	case *ast.StarExpr:
		return x.X
	}
	return addressOperand(x)
}

// rootOf applies [baseOf] repeatedly, and returns the innermost operand. For &rf.log[i].Term, it
// returns rf.
func rootOf(x ast.Expr) ast.Expr {
	for baseOf(x) != nil {
		x = baseOf(x)
	}
	return x
}

// rootName returns the name of rootOf(x), or "" if that is not an identifier.
func rootName(x ast.Expr) string { return lastName(rootOf(x)) }

// lastIdent returns b for the expressions b and a.b, and nil for any other.
func lastIdent(x ast.Expr) *ast.Ident {
	switch x := x.(type) {
	case *ast.Ident:
		return x
	case *ast.SelectorExpr:
		return x.Sel
	}
	return nil
}

// lastName returns "b" for the expressions b and a.b, and "" for any other.
func lastName(x ast.Expr) string {
	if id := lastIdent(x); id != nil {
		return id.Name
	}
	return ""
}

// fieldName returns "b" for the expressions a.b and a.b[i], and "" if x selects no field or method.
func fieldName(x ast.Expr) string {
	switch x := ast.Unparen(x).(type) {
	case *ast.SelectorExpr:
		return x.Sel.Name
	case *ast.IndexExpr:
		return fieldName(x.X)
	}
	return ""
}

// typeName returns "T" for expressions such as T, *pkg.T, &T{} and new(T).
func typeName(x ast.Expr) string {
	switch x := x.(type) {
	case *ast.StarExpr:
		return typeName(x.X)
	case *ast.UnaryExpr:
		return typeName(x.X)
	case *ast.CompositeLit:
		return typeName(x.Type)
	case *ast.CallExpr:
		if lastName(x.Fun) == "new" && len(x.Args) == 1 {
			return typeName(x.Args[0])
		}
	}
	return lastName(x)
}

// addressOperand returns x for the expression &x, and nil for any other node.
func addressOperand(n ast.Node) ast.Expr {
	if unary, ok := n.(*ast.UnaryExpr); ok && unary.Op == token.AND {
		return unary.X
	}
	return nil
}

// isReceive reports whether n is the expression <-x.
func isReceive(n ast.Node) bool {
	unary, ok := n.(*ast.UnaryExpr)
	return ok && unary.Op == token.ARROW
}

// isAllocation reports whether x allocates new memory: it is a composite literal, or a call of make
// or Clone.
func isAllocation(x ast.Expr) bool {
	switch x := x.(type) {
	case *ast.CompositeLit:
		return true
	case *ast.CallExpr:
		name := lastName(x.Fun)
		return name == "make" || name == "Clone"
	}
	return false
}
