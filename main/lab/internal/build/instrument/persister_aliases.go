package instrument

import (
	"go/ast"
	"go/types"
	"slices"
)

// This file finds the aliases of the data that a Persister (the course's in-memory disk) stores.
// An alias is a variable, parameter or result through which code can change the data without
// naming the Persister's field. The set p.stored holds both the fields and their aliases.

// isStored reports whether x is a part of a stored field or of an alias, or is a whole Persister.
func (p *persister) isStored(x ast.Expr) bool {
	switch x := x.(type) {
	case nil:
		return false
	case *ast.Ident:
		return p.stored[p.info.ObjectOf(x)]
	case *ast.CallExpr:
		callee, ok := p.calleeOf(x)
		return ok && p.isStored(callee.Name)
	case *ast.StarExpr:
		if p.typeOf(x) == p.typ {
			return true
		}
	case *ast.SelectorExpr:
		// If x.X is a struct value, it may be a copy, whose fields are not the stored data.
		isOriginal := p.isReference(x.X) || p.isPersister(x.X)
		if isOriginal && p.isStored(x.Sel) {
			return true
		}
	}
	return p.isStored(baseOf(x))
}

// createsAlias reports whether assigning x to a variable would let code change the stored data
// through that variable. It assumes that code never modifies a []byte in this way.
func (p *persister) createsAlias(x ast.Expr) bool {
	typ := p.typeOf(x).Underlying()
	if !p.isStored(x) || types.Identical(typ, types.NewSlice(types.Typ[types.Byte])) {
		return false
	}
	isImported := typ == types.Typ[types.Invalid]
	return p.isReference(x) || isImported || types.IsInterface(typ)
}

// aliasesAmong returns the expressions for which createsAlias is true.
func (p *persister) aliasesAmong(exprs []ast.Expr) []ast.Expr {
	return slices.DeleteFunc(slices.Clone(exprs),
		func(x ast.Expr) bool { return !p.createsAlias(x) })
}

// addAliases adds the aliases to p.stored, and the functions that return one. An alias can have
// aliases itself, so the search repeats until it finds no more.
func (p *persister) addAliases() {
	previousCount := 0
	for previousCount < len(p.stored) {
		previousCount = len(p.stored)
		for _, fn := range p.funcs {
			for n := range ast.Preorder(fn.Body) {
				p.addAliasesOf(p.copiesIn(fn, n))
			}
		}
	}
}

// addAliasesOf adds targets[i] to p.stored if assigning values[i] to it creates an alias.
func (p *persister) addAliasesOf(targets, values []ast.Expr) {
	for i := range min(len(targets), len(values)) {
		object := p.info.ObjectOf(lastIdent(targets[i]))
		if object != nil && p.createsAlias(values[i]) {
			p.stored[object] = true
		}
	}
}

// copiesIn returns the values that a node of fn assigns, passes or returns, with the target of
// each. The target of a returned value is the function's name.
func (p *persister) copiesIn(fn function, n ast.Node) (targets, values []ast.Expr) {
	switch n := n.(type) {
	case *ast.AssignStmt:
		return n.Lhs, n.Rhs
	case *ast.ValueSpec:
		return identsAsExprs(n.Names), n.Values
	case *ast.KeyValueExpr:
		return []ast.Expr{n.Key}, []ast.Expr{n.Value}
	case *ast.ReturnStmt:
		return slices.Repeat([]ast.Expr{fn.Name}, len(n.Results)), n.Results
	case *ast.CallExpr:
		if callee, ok := p.calleeOf(n); ok {
			return bindArguments(callee, n)
		}
	}
	return nil, nil
}

// bindArguments returns a callee's receiver and parameters, and the values that a call passes for
// them. It omits a variadic parameter, which is usually used only for logging.
func bindArguments(callee function, call *ast.CallExpr) (params, args []ast.Expr) {
	if receiver := receiverIdent(callee); receiver != nil {
		params = append(params, receiver)
		args = append(args, baseOf(call.Fun))
	}
	for _, field := range callee.Type.Params.List {
		if !is[*ast.Ellipsis](field.Type) {
			params = append(params, identsAsExprs(field.Names)...)
		}
	}
	return params, append(args, call.Args...)
}

func identsAsExprs(idents []*ast.Ident) []ast.Expr {
	exprs := make([]ast.Expr, len(idents))
	for i, id := range idents {
		exprs[i] = id
	}
	return exprs
}
