package mutate

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"
)

// This file classifies statements and expressions for the mutation operators.

// statementList returns the statements directly inside a block or a case, and nil for other nodes.
// The body of a switch or select also yields nil, since it consists of cases.
func statementList(node ast.Node) []ast.Stmt {
	switch node := node.(type) {
	case *ast.BlockStmt:
		if len(node.List) > 0 {
			switch node.List[0].(type) {
			case *ast.CaseClause, *ast.CommClause:
				return nil
			}
		}
		return node.List
	case *ast.CaseClause:
		return node.Body
	case *ast.CommClause:
		return node.Body
	}
	return nil
}

// isInStatementList reports whether node is in the statement list of parent, so that another
// statement can be inserted before it. That excludes, for example, the init statement of an if.
func isInStatementList(node, parent ast.Node) bool {
	stmt, ok := node.(ast.Stmt)
	return ok && slices.Contains(statementList(parent), stmt)
}

// endsWithJump reports whether the last of stmts is a return, or one of the given kinds of branch.
func endsWithJump(stmts []ast.Stmt, branches ...token.Token) bool {
	if len(stmts) == 0 {
		return false
	}
	switch last := stmts[len(stmts)-1].(type) {
	case *ast.ReturnStmt:
		return true
	case *ast.BranchStmt:
		return slices.Contains(branches, last.Tok)
	}
	return false
}

// A callStmt is a statement that consists of a single call.
type callStmt struct {
	expr *ast.CallExpr
	pkg  string // name of the imported package that declares the function, or ""
	name string // name of the function or method, or "" if it has none
}

// asCall returns stmt as a call, and reports whether it is one.
func (f *file) asCall(stmt ast.Stmt) (callStmt, bool) {
	exprStmt, ok := stmt.(*ast.ExprStmt)
	if !ok {
		return callStmt{}, false
	}
	expr, ok := exprStmt.X.(*ast.CallExpr)
	if !ok {
		return callStmt{}, false
	}

	call := callStmt{expr: expr}
	switch callee := expr.Fun.(type) {
	case *ast.Ident:
		call.name = callee.Name
	case *ast.SelectorExpr:
		call.name = callee.Sel.Name
		qualifier, _ := callee.X.(*ast.Ident)
		if _, ok := f.info.Uses[qualifier].(*types.PkgName); ok {
			call.pkg = qualifier.Name
		}
	}
	return call, true
}

// diagnosticNamePattern matches the names of functions that log or abort, such as DPrintf and
// Fatalf.
var diagnosticNamePattern = regexp.MustCompile(
	`(?i)print|debug|^(panic|fatal|assert|annotate)|^d?(log|trace|info|warn)(f|ln|ger)?$`)

// isDiagnostic reports whether stmt is not part of the program's logic, because it only logs or
// aborts, or because it was inserted by the loop instrumentation, whose calls begin with
// "labloop".
func (f *file) isDiagnostic(stmt ast.Stmt) bool {
	call, ok := f.asCall(stmt)
	if !ok {
		return false
	}
	isLogging := call.pkg == "log" || call.pkg == "slog"
	isExit := call.pkg == "os" && call.name == "Exit"
	isInstrumentation := strings.HasPrefix(f.source(call.expr), "labloop")
	return isLogging || isExit || isInstrumentation || diagnosticNamePattern.MatchString(call.name)
}

// isAssertion reports whether the body of stmt only logs or aborts. In correct code, the condition
// of such a statement has no effect.
func (f *file) isAssertion(stmt *ast.IfStmt) bool {
	for _, inner := range stmt.Body.List {
		if !f.isDiagnostic(inner) {
			return false
		}
	}
	return len(stmt.Body.List) > 0
}

// isField reports whether expr is a field or an element of one, like rf.term or rf.next[i].
func isField(expr ast.Expr) bool {
	if element, ok := expr.(*ast.IndexExpr); ok {
		return isField(element.X)
	}
	_, ok := expr.(*ast.SelectorExpr)
	return ok
}

// isBuiltin reports whether name is predeclared, like delete or close.
func isBuiltin(name string) bool { return types.Universe.Lookup(name) != nil }

// mustEvaluate reports whether expr has to be evaluated even if its assignment is dropped, because
// it calls a function or receives from a channel. An expression that may modify a slice in place
// must not be evaluated, since that modification is part of the dropped write.
func (f *file) mustEvaluate(expr ast.Expr) bool {
	var hasSideEffect, modifiesSlice bool
	ast.Inspect(expr, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.FuncLit:
			return false
		case *ast.UnaryExpr:
			if node.Op == token.ARROW {
				hasSideEffect = true
			}
		case *ast.CallExpr:
			name := types.ExprString(node.Fun)
			if name == "append" || strings.HasPrefix(name, "slices.") {
				modifiesSlice = true
			}
			isConversion := f.info.Types[node.Fun].IsType()
			if !isConversion && !isBuiltin(name) {
				hasSideEffect = true
			}
		}
		return true
	})
	return hasSideEffect && !modifiesSlice
}

// isVariableInteger reports whether expr is known to be an integer that is not a constant.
func (f *file) isVariableInteger(expr ast.Expr) bool {
	typed := f.info.Types[expr]
	if typed.Type == nil || typed.Value != nil {
		return false
	}
	basic, ok := typed.Type.Underlying().(*types.Basic)
	return ok && basic.Info()&types.IsInteger != 0
}
