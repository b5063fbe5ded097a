package instrument

import (
	"go/ast"
	"slices"
)

// The simulator normally stalls (pauses) goroutines only next to locks and other synchronizing
// operations. An RPC handler without such operations would run atomically in the simulator, and
// its missing lock would go unnoticed. This file finds such unguarded handlers, so that they can
// stall before each write.

// findUnguarded adds to p.unguarded the syntax nodes of the unguarded handlers and their callees.
func (p *packageInfo) findUnguarded(funcs []function) {
	for _, fn := range funcs {
		// If the package calls a handler directly, the caller may hold the lock.
		if !isHandler(fn.FuncDecl) || slices.ContainsFunc(funcs, fn.mayBeCalledBy) {
			continue
		}
		for _, body := range mergedBodies(fn.FuncDecl) {
			visited := map[*ast.BlockStmt]bool{}
			if fn.file.synchronizes(body, visited) {
				continue
			}
			for block := range visited {
				for n := range ast.Preorder(block) {
					p.unguarded[n] = true
				}
			}
		}
	}
}

// mayBeCalledBy reports whether caller may call the handler fn directly.
func (fn function) mayBeCalledBy(caller function) bool {
	return containsNode(caller.Body, func(n ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		return ok && len(call.Args) == fn.Type.Params.NumFields() &&
			slices.Contains(caller.file.possibleCallees(call), fn)
	})
}

// synchronizes reports whether a body, or a function that it calls, has a synchronizing operation
// or code that may run on another goroutine. It adds the bodies that it examines to visited.
func (f *file) synchronizes(body *ast.BlockStmt, visited map[*ast.BlockStmt]bool) bool {
	if visited[body] {
		return false
	}
	visited[body] = true
	return containsNode(body, func(n ast.Node) bool {
		if _, ok := f.syncOpOf(n); ok {
			return true
		}
		switch n := n.(type) {
		case *ast.FuncLit, *ast.GoStmt:
			return true
		case *ast.CallExpr:
			return slices.ContainsFunc(f.possibleCallees(n),
				func(fn function) bool { return fn.file.synchronizes(fn.Body, visited) })
		}
		return false
	})
}

// isUnguardedWrite reports whether a statement may change a server's state, and belongs to an
// unguarded handler or one of its callees.
func (f *file) isUnguardedWrite(s ast.Stmt) bool {
	return f.unguarded[s] && !f.loggers[f.fn] && f.mayAssignState(s)
}
