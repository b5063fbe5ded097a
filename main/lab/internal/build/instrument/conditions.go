package instrument

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// Instrumented code records the outcome of its conditions, so that a failure report can quote
// them. This file recognizes the conditions that are irrelevant to a failure, and so are not
// recorded.

// isTrivialCondition reports whether a condition is constant, tests a setting such as Debug,
// checks whether the server was killed, or compares an index with the server's own, as in i !=
// rf.me.
func (f *file) isTrivialCondition(cond ast.Expr) bool {
	switch x := ast.Unparen(cond).(type) {
	case *ast.BasicLit:
		return true
	case *ast.Ident:
		return f.isConstantName(x.Name) || killNames.MatchString(x.Name)
	case *ast.StarExpr:
		return f.isTrivialCondition(x.X)
	case *ast.UnaryExpr:
		return f.isTrivialCondition(x.X)
	case *ast.BinaryExpr:
		if hasForcedResult(x) || comparesWithSelf(x) {
			return true
		}
		return f.isTrivialCondition(x.X) && f.isTrivialCondition(x.Y)
	case *ast.SelectorExpr:
		if f.packageOf(x.X) != "" { // a constant or a setting of another package
			return true
		}
	}
	text := types.ExprString(cond)
	return killNames.MatchString(text) || strings.HasPrefix(text, "os.Getenv(") ||
		strings.Contains(strings.ToLower(text), "debug")
}

// isConstantName reports whether name, as used in the current function, is true, false, nil, or a
// package-level name whose value never changes.
func (f *file) isConstantName(name string) bool {
	if f.locals[name] != nil {
		return false
	}
	return f.fixedGlobals[name] || name == "true" || name == "false" || name == "nil"
}

// hasForcedResult reports whether x has the form "a && false" or "a || true".
func hasForcedResult(x *ast.BinaryExpr) bool {
	switch types.ExprString(x.Y) {
	case "false":
		return x.Op == token.LAND
	case "true":
		return x.Op == token.LOR
	}
	return false
}

// comparesWithSelf reports whether x has the form "i == rf.me" or "i != rf.me".
func comparesWithSelf(x *ast.BinaryExpr) bool {
	isEquality := x.Op == token.EQL || x.Op == token.NEQ
	return isEquality && is[*ast.Ident](x.X) && fieldName(x.Y) == "me"
}

// isCountingLoop reports whether a loop has a post statement, and a condition such as i < 10 or
// i < len(peers).
func isCountingLoop(loop *ast.ForStmt) bool {
	comparison, ok := loop.Cond.(*ast.BinaryExpr)
	if !ok || loop.Post == nil {
		return false
	}
	if call, ok := comparison.Y.(*ast.CallExpr); ok {
		return lastName(call.Fun) == "len"
	}
	return is[*ast.BasicLit](comparison.Y)
}

// checksUnexpectedError reports whether an if statement tests "err != nil", and either the error
// comes from saving or loading state, or the branch ends in a panic.
func checksUnexpectedError(s *ast.IfStmt) bool {
	test, ok := s.Cond.(*ast.BinaryExpr)
	for ok && test.Op == token.LOR { // in a || b || c, examine only a
		test, ok = test.X.(*ast.BinaryExpr)
	}
	testsNotNil := ok && test.Op == token.NEQ && lastName(test.Y) == "nil"
	if !testsNotNil || len(s.Body.List) == 0 {
		return false
	}
	last := s.Body.List[len(s.Body.List)-1]
	return slices.ContainsFunc(immediateCalls(s), isStorageCall) ||
		slices.ContainsFunc(immediateCalls(last), isFatalCall)
}

// isRecordedIf reports whether stmt is an if statement whose condition is recorded on every
// evaluation. That requires a non-trivial condition, and a branch with side effects.
func (f *file) isRecordedIf(stmt ast.Stmt) bool {
	s, ok := stmt.(*ast.IfStmt)
	if !ok || checksUnexpectedError(s) || f.isTrivialCondition(s.Cond) {
		return false
	}
	if f.effectOf(s.Body).hasSideEffect {
		return true
	}
	return s.Else != nil && f.effectOf(s.Else).hasSideEffect
}
