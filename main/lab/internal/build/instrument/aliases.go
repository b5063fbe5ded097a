package instrument

import (
	"go/ast"
	"go/token"
	"go/types"
	"os"
	"slices"

	"6.824/main/lab/internal/build/edit"
)

// This file finds the other names under which code can reach what a Persister stores.

// isStored reports whether x is a part of a stored field or of an alias, or a whole Persister.
func (p *persister) isStored(x ast.Expr) bool {
	switch x := x.(type) {
	case nil:
		return false
	case *ast.Ident:
		return p.stored[p.info.ObjectOf(x)]
	case *ast.CallExpr:
		fn, ok := p.called(x)
		return ok && p.isStored(fn.Name)
	case *ast.StarExpr:
		return p.typeOf(x) == p.typ || p.isStored(x.X)
	case *ast.SelectorExpr:
		return (p.isStored(x.Sel) && (p.refers(x.X) || p.pointer(x.X) != "")) || p.isStored(x.X)
	}
	return p.isStored(wholeOf(x))
}

// shares reports whether code can save through a copy of x. Bytes are taken to be only read.
func (p *persister) shares(x ast.Expr) bool {
	t := p.typeOf(x).Underlying()
	imported := t == types.Typ[types.Invalid]
	return p.isStored(x) && (p.refers(x) || imported || types.IsInterface(t)) &&
		!types.Identical(t, types.NewSlice(types.Typ[types.Byte]))
}

// sharing returns those of all for which shares is true.
func (p *persister) sharing(all []ast.Expr) []ast.Expr {
	return slices.DeleteFunc(slices.Clone(all), func(x ast.Expr) bool { return !p.shares(x) })
}

// addAliases adds to stored the variables that share memory with a stored field, and the functions
// whose results do.
func (p *persister) addAliases() {
	for known := 0; known < len(p.stored); {
		known = len(p.stored)
		for _, fn := range p.bodies {
			for n := range ast.Preorder(fn.Body) {
				to, from := p.copies(fn, n)
				for i := range min(len(to), len(from)) {
					if to[i] != nil && p.shares(from[i]) {
						p.stored[to[i]] = true
					}
				}
			}
		}
	}
}

// copies returns the values that a node of fn assigns, passes or returns, and what receives each.
func (p *persister) copies(fn function, n ast.Node) (to []types.Object, from []ast.Expr) {
	switch n := n.(type) {
	case *ast.AssignStmt:
		return objects(p, n.Lhs...), n.Rhs
	case *ast.ValueSpec:
		return objects(p, n.Names...), n.Values
	case *ast.KeyValueExpr:
		return objects(p, n.Key), []ast.Expr{n.Value}
	case *ast.ReturnStmt:
		return slices.Repeat(objects(p, fn.Name), len(n.Results)), n.Results
	case *ast.CallExpr:
		if callee, ok := p.called(n); ok {
			if callee.Recv.NumFields() == 1 && callee.Recv.List[0].Names != nil {
				to, from = objects(p, callee.Recv.List[0].Names...), []ast.Expr{wholeOf(n.Fun)}
			}
			for _, param := range callee.Type.Params.List {
				if _, variadic := param.Type.(*ast.Ellipsis); !variadic { // as for logging
					to = append(to, objects(p, param.Names...)...)
				}
			}
			return to, append(from, n.Args...)
		}
	}
	return nil, nil
}

// objects returns the variable, field or function that each expression names, or nil.
func objects[X ast.Expr](p *persister, names ...X) (all []types.Object) {
	for _, x := range names {
		id, _ := any(x).(*ast.Ident)
		if s, ok := any(x).(*ast.SelectorExpr); ok {
			id = s.Sel
		}
		all = append(all, p.info.ObjectOf(id))
	}
	return all
}

// usesIn returns the members of the Persister that files of other packages use, and those that they
// assign to or take the address of. It goes by the names that they declare for a Persister.
func (p *persister) usesIn(paths []string) (used, written map[types.Object]bool) {
	persisters := map[string]bool{"Persister": true}
	var selectors, targets []ast.Expr
	for _, path := range paths {
		text, _ := os.ReadFile(path) // the compiler reports errors
		syntax, err := edit.Parse(token.NewFileSet(), path, text)
		if err != nil || syntax.Name.Name == p.pkg.Name() {
			continue
		}
		for n := range ast.Preorder(syntax) {
			targets = append(targets, targetsOf(n)...)
			switch n := n.(type) {
			case *ast.SelectorExpr:
				selectors = append(selectors, n)
			case *ast.UnaryExpr:
				targets = append(targets, wholeOf(n))
			case *ast.AssignStmt:
				if persisters[lastName(n.Rhs[0])] {
					persisters[lastName(n.Lhs[0])] = true
				}
			case *ast.Field:
				for _, name := range n.Names {
					if lastName(wholeOf(n.Type)) == "Persister" {
						persisters[name.Name] = true
					}
				}
			}
		}
	}
	members := func(all []ast.Expr) map[types.Object]bool {
		set := map[types.Object]bool{}
		for _, x := range all {
			for ; x != nil; x = wholeOf(x) {
				if ast.IsExported(lastName(x)) && persisters[lastName(wholeOf(x))] {
					set[p.member(lastName(x))] = true
				}
			}
		}
		return set
	}
	return members(selectors), members(targets)
}
