package instrument

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// This file records which element of a map or a list a line is about: see stall.Index. It also
// records the requests of Submit and DoOp, since the library's rsm between them has no notes,
// and when a client's operations begin and end.

// noteIndex wraps the index of an element, the key of a delete, or the request of a Submit.
func (f *file) noteIndex(n ast.Node) {
	if f.unnoted || f.detail < Indices {
		return
	}
	switch n := n.(type) {
	case ast.Stmt:
		for part := range partsOf(n) {
			u, unary := part.(*ast.UnaryExpr)
			if _, call := part.(*ast.CallExpr); call || (unary && u.Op == token.ARROW) {
				f.lastCall = max(f.lastCall, part.End())
			}
		}
	case *ast.GenDecl:
		if n.Tok == token.CONST {
			f.lastConst = n.End()
		}
	case *ast.IndexExpr:
		f.noteElement(n.X, n.Index)
	case *ast.CallExpr:
		if types.ExprString(n.Fun) == "delete" && len(n.Args) == 2 {
			f.noteElement(n.Args[0], n.Args[1])
		} else if lastName(n.Fun) == "Submit" && len(n.Args) == 1 && f.isOperand(n.Args[0]) {
			f.wrap(n.Args[0], "Index", f.note(note{place: place{"request", n.Pos()}}))
		}
	}
}

// noteOperation marks the function at hand, if it may be one of a clerk or a controller.
func (f *file) noteOperation() {
	if f.detail == Indices && f.isClient() && f.fn.Name.IsExported() {
		f.insert(f.fn.Body.Lbrace+1, fmt.Sprintf("defer labstall.Operation(%q)(); ", f.fn.Name))
	}
}

// isClient reports whether the function at hand is a method of a type without handlers.
func (f *file) isClient() bool {
	if f.fn.Recv.NumFields() != 1 {
		return false
	}
	t := f.typeOf(f.fn.Recv.List[0].Type)
	if pointer, ok := t.(*types.Pointer); ok {
		t = pointer.Elem()
	}
	return !f.servers[t]
}

// noteRequest records the parameter of the function at hand, if that is DoOp.
func (f *file) noteRequest() {
	params := parameters(f.fn.Type.Params)
	if f.detail == Indices && f.fn.Name.Name == "DoOp" && len(params) == 1 &&
		f.isOperand(params[0]) {
		f.insert(f.fn.Body.Lbrace+1, "labstall.Index("+
			f.note(note{place: place{"request", f.fn.Pos()}})+", "+rootName(params[0])+"); ")
	}
}

// noteElement wraps an index into state. It leaves out logs, whose indices shift.
func (f *file) noteElement(whole, index ast.Expr) {
	field := f.stateOf(whole, true)
	t := f.typeOf(whole)
	call, computed := index.(*ast.CallExpr) // as in key2shard(key)
	if field == nil || f.appended[field] ||
		(!f.isOperand(index) && !(computed && slices.ContainsFunc(call.Args, f.isOperand))) {
		return
	}
	// Go loads a variable after the calls of its statement, which may change it. A wrapper would
	// load it before.
	mayChange := slices.ContainsFunc(f.reads(index),
		func(key string) bool { return strings.ContainsAny(key, "#&") })
	if (mayChange && !computed && f.lastCall > index.End()) || index.Pos() < f.lastConst {
		return
	}
	// The type tells the levels of a map of maps apart.
	n := note{place: place{f.stateKey(field) + t.String(), index.Pos()}}
	n.on.add(f.stateKey(field))
	f.addFields(&n.on, t, 0)
	f.wrap(index, "Index", f.note(n))
}

// isOperand reports whether x is a variable, a part of one, or a composite literal. It then has
// one value, whose type does not depend on its use.
func (f *file) isOperand(x ast.Expr) bool {
	_, literal := root(x).(*ast.CompositeLit)
	return f.variable(root(x)) != nil || literal
}

// addFields adds the keys of the fields that a value of a type holds.
func (f *file) addFields(all *keys, t types.Type, depth int) {
	const deepest = 5
	if depth > deepest || f.servers[t] {
		return
	}
	switch t := t.Underlying().(type) {
	case interface{ Elem() types.Type }:
		f.addFields(all, t.Elem(), depth+1)
	case *types.Struct:
		for field := range t.Fields() {
			all.add(f.stateKey(field.Origin()))
			f.addFields(all, field.Type(), depth+1)
		}
	}
}

// assumeLengths gives all arrays one length. Without imports, the type checker would know neither
// the length of [shardcfg.NShards]Shard nor its elements.
func assumeLengths(file *ast.File) {
	for n := range ast.Preorder(file) {
		if array, ok := n.(*ast.ArrayType); ok && array.Len != nil {
			array.Len = &ast.BasicLit{ValuePos: array.Len.Pos(), Kind: token.INT, Value: "99"}
		}
	}
}
