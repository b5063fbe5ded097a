package instrument

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

// This file inserts the calls that let a failure report follow one client operation through a
// key/value store. They record:
//
//   - which element of a map or slice a line uses: m[k] becomes m[labstall.Index(note, k)];
//   - the argument of Submit and of DoOp, because the library between the two is not instrumented;
//   - when a client's operation begins and ends.

// noteIndices records the index of an element, the key of a delete, or the request of a Submit. It
// must be called for the nodes of a function in preorder, because it also tracks the positions
// that canWrapIndex needs.
func (f *file) noteIndices(n ast.Node) {
	switch n := n.(type) {
	case ast.Stmt:
		for _, part := range immediateNodes(n) {
			if is[*ast.CallExpr](part) || isReceive(part) {
				f.lastCallEnd = max(f.lastCallEnd, part.End())
			}
		}
	case *ast.GenDecl:
		if n.Tok == token.CONST {
			f.lastConstEnd = n.End()
		}
	case *ast.IndexExpr:
		f.recordElement(n.X, n.Index)
	case *ast.CallExpr:
		if types.ExprString(n.Fun) == "delete" && len(n.Args) == 2 {
			f.recordElement(n.Args[0], n.Args[1])
		}
		if lastName(n.Fun) == "Submit" && len(n.Args) == 1 && f.hasFixedType(n.Args[0]) {
			f.wrap(n.Args[0], "Index", f.addNote(note{label: "request", pos: n.Pos()}))
		}
	}
}

// recordDoOpRequest records the parameter of the current function, if that function is DoOp.
func (f *file) recordDoOpRequest() {
	if f.fn.Name.Name != "DoOp" {
		return
	}
	params := parameters(f.fn.Type.Params)
	if len(params) == 1 && f.hasFixedType(params[0]) {
		request := f.addNote(note{label: "request", pos: f.fn.Pos()})
		f.insert(f.fn.Body.Lbrace+1,
			fmt.Sprintf("labstall.Index(%s, %s); ", request, rootName(params[0])))
	}
}

// recordClientOperation records the start and end of each call to the current function, if the
// function is an exported method of a client, such as Clerk.Get.
func (f *file) recordClientOperation() {
	if f.inClientMethod() && f.fn.Name.IsExported() {
		f.insert(f.fn.Body.Lbrace+1, fmt.Sprintf("defer labstall.Operation(%q)(); ", f.fn.Name))
	}
}

// inClientMethod reports whether the current function is a method of a type without RPC handlers.
func (f *file) inClientMethod() bool {
	if f.fn.Recv.NumFields() != 1 {
		return false
	}
	receiver := f.typeOf(f.fn.Recv.List[0].Type)
	if pointer, ok := receiver.(*types.Pointer); ok {
		receiver = pointer.Elem()
	}
	return !f.serverTypes[receiver]
}

// recordElement records an index into a map, slice or array that is part of a server's state. It
// skips slices that grow by append, such as a log, whose indices shift when it is trimmed.
func (f *file) recordElement(container, index ast.Expr) {
	field := f.enclosingStateVar(container, true)
	if field == nil || f.appendedTo[field] || !f.canWrapIndex(index) {
		return
	}
	key := f.stateKey(field)
	containerType := f.typeOf(container)
	// Include the type in the label, to distinguish the two indices in m[a][b].
	n := note{label: key.String() + containerType.String(), pos: index.Pos(), targets: varSet{key}}
	f.addReachableFields(&n.targets, containerType, 0)
	f.wrap(index, "Index", f.addNote(n))
}

// canWrapIndex reports whether passing an index through a generic function keeps its meaning.
func (f *file) canWrapIndex(index ast.Expr) bool {
	if index.Pos() < f.lastConstEnd { // a constant expression cannot contain the call
		return false
	}
	if call, ok := index.(*ast.CallExpr); ok { // as in shards[key2shard(key)]
		return slices.ContainsFunc(call.Args, f.hasFixedType)
	}
	// In m[rf.term] = f(), Go loads rf.term after the call, which may change it. The wrapper would
	// load it before.
	isShared := func(k varKey) bool { return k.scope == stateScope || k.scope == capturedScope }
	laterCallMayChange := f.lastCallEnd > index.End() &&
		slices.ContainsFunc(f.readsOf(index), isShared)
	return f.hasFixedType(index) && !laterCallMayChange
}

// hasFixedType reports whether x is a variable, a composite literal, or a part of either. Unlike
// an untyped constant, it then has the same type in any context.
func (f *file) hasFixedType(x ast.Expr) bool {
	root := rootOf(x)
	return f.variableOf(root) != nil || is[*ast.CompositeLit](root)
}

// addReachableFields adds to keys the fields that are reachable from a value of type t, including
// through pointers and containers. It does not follow a pointer back to a server.
func (f *file) addReachableFields(keys *varSet, t types.Type, depth int) {
	const maxDepth = 5 // types may be recursive
	if depth > maxDepth || f.serverTypes[t] {
		return
	}
	switch t := t.Underlying().(type) {
	case containerType:
		f.addReachableFields(keys, t.Elem(), depth+1)
	case *types.Struct:
		for field := range t.Fields() {
			keys.add(f.stateKey(field.Origin()))
			f.addReachableFields(keys, field.Type(), depth+1)
		}
	}
}
