package instrument

import (
	"go/ast"
	"slices"
	"strings"
)

// This file finds the code that may change the data stored in a Persister, the course's in-memory
// disk. [HookSaves] inserts a call to a hook after each such write.
//
// Two kinds of function can't call the hook. A reader is ReadRaftState, ReadSnapshot or one of
// their callees. A helper runs under the Persister's lock, or performs only part of a save.

// persisterWrites is a set of nodes that may write stored data. Each node maps to the Persister
// that it writes, such as rf.persister, or to nil if that Persister is unknown.
type persisterWrites map[ast.Node]ast.Expr

// writesIn returns the writes of a function, including its calls of helpers that write. callers
// holds the functions whose analysis is in progress, and stops the recursion.
func (p *persister) writesIn(fn function, callers []function) persisterWrites {
	writes := persisterWrites{}
	ast.PreorderStack(fn.Body, nil, func(n ast.Node, ancestors []ast.Node) bool {
		statement := callStatementOf(n, ancestors)
		targets := p.possibleTargets(n, statement != n)
		if i := slices.IndexFunc(targets, p.isStored); i >= 0 {
			writes[statement] = p.enclosingPersister(targets[i])
		}

		callee, ok := p.functionNamed(n)
		if !ok || !p.writesForCaller(callee) || slices.Contains(callers, callee) {
			return true
		}
		if len(p.writesIn(callee, append(callers, fn))) > 0 {
			method, _ := ancestors[len(ancestors)-1].(ast.Expr)
			writes[statement] = p.enclosingPersister(method)
		}
		return true
	})
	return writes
}

// callStatementOf returns the expression statement among the three nearest ancestors of n. If
// there is none, it returns n.
func callStatementOf(n ast.Node, ancestors []ast.Node) ast.Node {
	const maxLevels = 3 // in ps.set(x), the name set lies in a selector, a call and a statement
	for _, ancestor := range slices.Backward(ancestors[max(0, len(ancestors)-maxLevels):]) {
		if is[*ast.ExprStmt](ancestor) {
			return ancestor
		}
	}
	return n
}

// possibleTargets returns the expressions whose memory a node may write. inCallStatement says
// whether the node is part of a call whose result is discarded.
func (p *persister) possibleTargets(n ast.Node, inCallStatement bool) []ast.Expr {
	switch n := n.(type) {
	case *ast.CallExpr:
		return p.targetsOfExternalCall(n, inCallStatement)
	case *ast.CompositeLit: // an unkeyed element is an alias that the analysis cannot follow
		return p.aliasesAmong(n.Elts)
	}
	// Assigning to a plain variable does not change the data that the variable referred to.
	return slices.DeleteFunc(slices.Clone(targetsOf(n)),
		func(x ast.Expr) bool { return p.variableOf(x) != nil })
}

// targetsOfExternalCall returns the operands that a call may write, if its function is not declared
// in the package.
func (p *persister) targetsOfExternalCall(call *ast.CallExpr, inCallStatement bool) []ast.Expr {
	name := lastName(call.Fun)
	if _, isInPackage := p.calleeOf(call); isInPackage || neverSaves(name) {
		return nil
	}
	if name == "copy" && call.Args != nil {
		return call.Args[:1]
	}
	targets := p.aliasesAmong(call.Args)
	// buffer.Write(b) and buffer.Reset() change their receiver, but n := buffer.Len() does not.
	if call.Args != nil || inCallStatement {
		targets = append(targets, call.Fun)
	}
	return targets
}

// neverSaves reports whether a built-in or standard function leaves stored data unchanged.
func neverSaves(name string) bool {
	formats := strings.HasPrefix(name, "Print") || strings.HasPrefix(name, "Sprint")
	return formats || name == "len" || isLockMethod(name)
}

// writesForCaller reports whether a function's writes count as writes of its callers. That is true
// of helpers and readers, with two exceptions whose writes are not saves: constructors, and
// readers that return a result.
func (p *persister) writesForCaller(fn function) bool {
	if p.readers[fn] {
		return fn.Type.Results == nil
	}
	return p.helpers[fn] && !p.isConstructor(fn)
}

// isConstructor reports whether fn is a plain function that returns a Persister, and takes none.
func (p *persister) isConstructor(fn function) bool {
	if fn.Recv != nil || fn.Type.Results.NumFields() == 0 {
		return false
	}
	isPersister := func(field *ast.Field) bool { return p.isPersister(field.Type) }
	return isPersister(fn.Type.Results.List[0]) &&
		!slices.ContainsFunc(fn.Type.Params.List, isPersister)
}

// mayWrite reports whether a method of the Persister may change stored data. It conservatively
// counts every assignment, send and call, except for calls that are known not to write and calls
// to methods that invoke the hook themselves.
func (p *persister) mayWrite(fn function) bool {
	if fn.Name.Name == "String" { // may be called under the lock, where a hook would deadlock
		return false
	}
	return containsNode(fn.Body, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.AssignStmt, *ast.IncDecStmt, *ast.SendStmt:
			return true
		case *ast.CallExpr:
			callee, ok := p.calleeOf(n)
			hasOwnHook := ok && p.isMethod(callee) && p.mayCallHook(callee)
			return !hasOwnHook && !neverSaves(lastName(n.Fun))
		}
		return false
	})
}
