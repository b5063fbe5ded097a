package instrument

import (
	"go/ast"
	"slices"
	"strings"
)

// This file finds where code holds the lock of a Persister, the course's in-memory disk.
// [HookSaves] inserts a call to a hook after each save. The hook takes that lock, so a call of the
// hook in such a place would deadlock.

// A lockOp is a call that takes or releases a Persister's lock.
type lockOp struct {
	ast.Node            // the call, or the defer statement around it
	method     ast.Expr // the called method, such as ps.mu.Unlock
	isDeferred bool
	isUnlock   bool
}

// lockOpsIn returns a function's operations on a Persister's lock, in the order of the source.
func (p *persister) lockOpsIn(fn function) []lockOp {
	var ops []lockOp
	ast.PreorderStack(fn.Body, nil, func(n ast.Node, ancestors []ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		if !ok || p.lockMethodOf(call) == "" {
			return true
		}
		if !p.isMethod(fn) && p.enclosingPersister(call.Fun) == nil {
			return true // not the Persister's lock
		}
		op := lockOp{Node: call, method: call.Fun,
			isUnlock: strings.EqualFold(p.lockMethodOf(call), "Unlock")}
		for _, ancestor := range ancestors {
			if is[*ast.DeferStmt](ancestor) {
				op.Node = ancestor
				op.isDeferred = true
			}
		}
		ops = append(ops, op)
		return true
	})
	return ops
}

// lockMethodOf returns a name such as "Unlock" if a call takes or releases a lock, directly or
// through a method of the Persister. Otherwise it returns "".
func (p *persister) lockMethodOf(call *ast.CallExpr) string {
	if callee, ok := p.calleeOf(call); ok && p.isMethod(callee) {
		if name := soleLockMethod(callee); name != "" {
			return name
		}
	}
	if name := lastName(call.Fun); isLockMethod(name) {
		return name
	}
	return ""
}

// soleLockMethod returns the name of a function's only lock operation, or "" if the function has
// none or several. A function with just one is a wrapper, such as begin() { ps.mu.Lock() }.
func soleLockMethod(fn function) string {
	var names []string
	for n := range ast.Preorder(fn.Body) {
		if selector, ok := n.(*ast.SelectorExpr); ok && isLockMethod(selector.Sel.Name) {
			names = append(names, selector.Sel.Name)
		}
	}
	if len(names) != 1 {
		return ""
	}
	return names[0]
}

// mayHoldLock reports whether n lies between the first and the last of its function's lock
// operations. A deferred operation counts as the last.
func mayHoldLock(ops []lockOp, n ast.Node) bool {
	if len(ops) == 0 || n.Pos() <= ops[0].Pos() {
		return false
	}
	return slices.ContainsFunc(ops,
		func(op lockOp) bool { return op.isDeferred || n.Pos() < op.Pos() })
}

// isBetweenCriticalSections reports whether n lies between two critical sections: a lock operation
// precedes n, and the next one after n is not an Unlock.
func isBetweenCriticalSections(ops []lockOp, n ast.Node) bool {
	next := slices.IndexFunc(ops, func(op lockOp) bool { return op.Pos() > n.Pos() })
	return next > 0 && !ops[next].isUnlock
}

// mayLockIndirectly reports whether a function other than the Persister's methods may hold the
// lock in a way that lockOpsIn does not see.
func (p *persister) mayLockIndirectly(fn function) bool {
	if p.isMethod(fn) {
		return false
	}
	return containsNode(fn.Body, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.UnaryExpr: // mu := &ps.mu
			return p.enclosingPersister(addressOperand(n)) != nil
		case *ast.SelectorExpr: // mu.Lock(), where mu is a copy of a pointer in the Persister
			return isLockMethod(n.Sel.Name) && p.variableOf(n.X) != nil && p.isStored(n.X)
		case *ast.CallExpr: // ps.withLock(func() {...}), or unlock := ps.lock()
			callee, ok := p.calleeOf(n)
			if !ok {
				return false
			}
			mayLock := p.isMethod(callee) || p.lockOpsIn(callee) != nil
			passesFunc := p.returnsFunc(callee) || slices.ContainsFunc(n.Args, p.isFunc)
			return mayLock && passesFunc
		}
		return false
	})
}

// returnsFunc reports whether one of a function's results is a function.
func (p *persister) returnsFunc(fn function) bool {
	return fn.Type.Results != nil && slices.ContainsFunc(fn.Type.Results.List,
		func(result *ast.Field) bool { return p.isFunc(result.Type) })
}
