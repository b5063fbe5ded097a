package instrument

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
)

// This file finds the variables that a piece of code writes.

// A write is an assignment to, or a modification of, a variable or a part of a variable.
type write struct {
	target        ast.Expr
	value         ast.Expr // nil if there is no such expression, as in x++
	readsOldValue bool     // whether the new value depends on the old one, as in x += y
	isIndirect    bool     // whether the memory that target refers to changes, as in clear(m)
}

// writesOf returns the writes of one node, excluding its children.
func (f *file) writesOf(n ast.Node) []write {
	call, ok := n.(*ast.CallExpr)
	if !ok {
		return assignmentsOf(n)
	}
	var writes []write
	for _, operand := range f.modifiedOperands(call) {
		writes = append(writes, write{target: operand, value: call, isIndirect: true})
	}
	return writes
}

// assignmentsOf returns the writes of an assignment, a declaration, or the head of a range loop.
func assignmentsOf(n ast.Node) []write {
	var writes []write
	switch n := n.(type) {
	case *ast.AssignStmt:
		isUpdate := n.Tok != token.ASSIGN && n.Tok != token.DEFINE
		for i, target := range n.Lhs {
			writes = append(writes,
				write{target: target, value: valueAt(n.Rhs, i), readsOldValue: isUpdate})
		}
	case *ast.ValueSpec:
		for i, name := range n.Names {
			writes = append(writes, write{target: name, value: valueAt(n.Values, i)})
		}
	case *ast.IncDecStmt:
		writes = append(writes, write{target: n.X, readsOldValue: true})
	case *ast.RangeStmt:
		for _, target := range []ast.Expr{n.Key, n.Value} {
			if target != nil {
				writes = append(writes, write{target: target, value: n.X})
			}
		}
	}
	return writes
}

// These patterns match the built-in and standard functions that modify an operand.
var (
	modifiesFirstArg = regexp.MustCompile(`^(delete|clear|copy|maps\.(Copy|Insert|DeleteFunc)|` +
		`slices\.(Sort(Func|StableFunc)?|Reverse)|heap\.\w+|atomic\.[^L]\w+|` +
		`sort\.(Ints|Strings|Float64s|Slice|SliceStable|Sort|Stable))$`)
	modifiesLastArg  = regexp.MustCompile(`^(Decode|Unmarshal)$`)
	modifiesReceiver = regexp.MustCompile(`^(Store|Swap|CompareAnd\w+|LoadOrStore|LoadAndDelete|` +
		`Add|And|Or|Delete|Clear|Reset|Stop|Truncate|(Push|Insert|Move|Write)\w*|Remove)$`)
)

// modifiedOperands returns the arguments, and the receiver, whose memory a call modifies.
func (f *file) modifiedOperands(call *ast.CallExpr) []ast.Expr {
	if callee, ok := f.staticCallee(call); ok {
		return f.operandsModifiedBy(callee, call)
	}
	name := lastName(call.Fun)
	receiver := baseOf(call.Fun)
	switch {
	case len(call.Args) > 0 && modifiesFirstArg.MatchString(types.ExprString(call.Fun)):
		return call.Args[:1]
	case len(call.Args) > 0 && modifiesLastArg.MatchString(name):
		return call.Args[len(call.Args)-1:]
	case receiver != nil && modifiesReceiver.MatchString(name):
		_, isAtomic := f.syncOpOf(call)
		isTimeAdd := name == "Add" && !isAtomic && !f.resultUnused[call]
		if !isTimeAdd {
			return []ast.Expr{receiver}
		}
	}
	return nil
}

// operandsModifiedBy implements modifiedOperands for a function of the package. It omits a pointer
// to a struct of the server's state, because the instrumented callee records the writes to that
// struct's fields.
func (f *file) operandsModifiedBy(callee function, call *ast.CallExpr) []ast.Expr {
	operands := call.Args
	if callee.Recv != nil {
		operands = append([]ast.Expr{baseOf(call.Fun)}, operands...)
	}
	var modified []ast.Expr
	for i, param := range parameters(callee.Recv, callee.Type.Params) {
		if i >= len(operands) || !callee.writesThrough(param) {
			continue
		}
		calleeRecords := f.isServerOrStatePointer(param) &&
			f.enclosingStateVar(operands[i], true) != nil
		if !calleeRecords {
			modified = append(modified, operands[i])
		}
	}
	return modified
}

// writesThrough reports whether the function writes to the memory that its parameter refers to.
func (fn function) writesThrough(param ast.Expr) bool {
	f := fn.file
	variable := f.variableOf(param)
	result, isCached := f.writesThroughCache[param]
	if isCached || variable == nil || !f.isReference(param) {
		return result
	}
	f.writesThroughCache[param] = false // the assumption for a recursive call
	for n := range ast.Preorder(fn.Body) {
		for _, w := range f.writesOf(n) {
			dereferences := w.isIndirect || baseOf(w.target) != nil
			if dereferences && f.variableOf(rootOf(w.target)) == variable {
				f.writesThroughCache[param] = true
			}
		}
	}
	return f.writesThroughCache[param]
}

// mayAssignState reports whether a node may assign to state, or delete from it. The result
// determines where the simulator can pause a goroutine, so it is conservative: every field or
// element counts as server state, except in an RPC message or in a newly allocated local value.
func (f *file) mayAssignState(n ast.Node) bool {
	return slices.ContainsFunc(targetsOf(n), func(target ast.Expr) bool {
		if !is[*ast.IndexExpr](target) && fieldName(target) == "" {
			return false
		}
		declaration := f.locals[rootName(target)]
		inMessage := f.isPartOfReply(target) || f.requestTypes[typeName(declaration)]
		return !inMessage && !isAllocation(declaration)
	})
}

// possibleWrites returns the state that the code of body in the range [from, to) may write, and
// the functions with side effects that it may call.
func (f *file) possibleWrites(body *ast.BlockStmt, from, to token.Pos) varSet {
	var keys varSet
	ast.Inspect(body, func(n ast.Node) bool {
		if n == nil || n.Pos() >= to {
			return false
		}
		if n.Pos() < from {
			return n.End() > from // only the node's children can be in the range
		}
		for _, w := range f.writesOf(n) {
			if field := f.enclosingStateVar(w.target, w.isIndirect); field != nil {
				keys.add(f.stateKey(field))
			}
		}
		if call, ok := n.(*ast.CallExpr); ok && f.callHasSideEffect(call) {
			keys.add(functionKey(lastName(call.Fun)))
			if callee, ok := f.staticCallee(call); ok {
				keys.add(callee.unconditionalWrites()...)
			}
		}
		return true
	})
	return keys
}

// unconditionalWrites returns the [file.possibleWrites] of the function's statements that are
// outside of any branch or loop.
func (fn function) unconditionalWrites() varSet {
	cache := fn.file.unconditionalWritesCache
	keys, isCached := cache[fn]
	if isCached {
		return keys
	}
	cache[fn] = nil // the assumption for a recursive call
	for _, s := range fn.Body.List {
		if isSimpleStmt(s) {
			keys.add(fn.file.possibleWrites(fn.Body, s.Pos(), s.End())...)
		}
	}
	cache[fn] = keys
	return keys
}
