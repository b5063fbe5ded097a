package instrument

import (
	"go/ast"
	"slices"
)

// Sites lie beside locks and other operations, so an RPC handler without any would run in one step,
// and look correct. This file finds such handlers, whose writes get a site each.

// findUnguarded notes the syntax nodes of those handlers, and of the functions that they call.
func (p *program) findUnguarded(all []function) {
	p.unguarded = map[ast.Node]bool{}
	for _, fn := range all {
		if !isHandler(fn.FuncDecl) || slices.ContainsFunc(all, fn.isCalledBy) {
			continue // its caller may hold the lock
		}
		for _, body := range mergedBodies(fn.FuncDecl) {
			if reached := map[*ast.BlockStmt]bool{}; !fn.file.synchronizes(body, reached) {
				for body := range reached {
					for s := range ast.Preorder(body) {
						p.unguarded[s] = true
					}
				}
			}
		}
	}
}

// isCalledBy reports whether another function may call the handler directly.
func (fn function) isCalledBy(caller function) bool {
	for n := range ast.Preorder(caller.Body) {
		if call, ok := n.(*ast.CallExpr); ok && len(call.Args) == 2 &&
			slices.Contains(caller.file.callees(call), fn) {
			return true
		}
	}
	return false
}

// synchronizes reports whether a body, or a function that it calls, has an operation, or code that
// may run on another goroutine. It adds the bodies that it examines to reached.
func (f *file) synchronizes(body *ast.BlockStmt, reached map[*ast.BlockStmt]bool) bool {
	if reached[body] {
		return false
	}
	reached[body] = true
	for n := range ast.Preorder(body) {
		if _, ok := f.operation(n); ok {
			return true
		}
		switch n := n.(type) {
		case *ast.FuncLit, *ast.GoStmt:
			return true
		case *ast.CallExpr:
			if slices.ContainsFunc(f.callees(n),
				func(fn function) bool { return fn.file.synchronizes(fn.Body, reached) }) {
				return true
			}
		}
	}
	return false
}

// writesUnguarded reports whether a statement changes state for a handler that has no operation.
func (f *file) writesUnguarded(s ast.Stmt) bool {
	return f.unguarded[s] && !f.loggers[f.fn] && f.writesState(s)
}
