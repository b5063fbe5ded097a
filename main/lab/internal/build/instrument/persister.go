package instrument

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

// This file finds the writes to a package's own Persister, whatever its methods and fields are
// called.

// A persister has what is known about a package's Persister.
type persister struct {
	program
	typ     types.Type
	bodies  map[types.Object]function // all functions of the package
	readers map[function]bool         // those that Saved calls
	stored  map[*types.Var]bool       // the fields that the readers use
	// Saved takes the Persister's lock. Helpers may run with that lock held, or do only half of a
	// save, so their callers call Saved for them.
	helpers map[function]bool
}

// findPersister returns nil if the package has no Persister like the course's, if that calls Saved
// already, or if other packages can write its fields.
func findPersister(files []*file) *persister {
	p := &persister{bodies: map[types.Object]function{}, readers: map[function]bool{},
		stored: map[*types.Var]bool{}, helpers: map[function]bool{}}
	p.findVariables(files, nil)
	name := p.pkg.Scope().Lookup("Persister")
	if name == nil {
		return nil
	}
	p.typ = types.Unalias(name.Type())
	methods := map[string]function{}
	for _, f := range files {
		for _, decl := range f.Decls {
			if d, ok := decl.(*ast.FuncDecl); ok && d.Body != nil {
				fn := function{d, f}
				if p.bodies[p.info.Defs[d.Name]] = fn; p.self(fn) != nil {
					methods[d.Name.Name] = fn
				} else if d.Name.Name == "TellsSaved" {
					return nil
				}
			}
		}
	}
	for _, name := range []string{"ReadRaftState", "ReadSnapshot"} {
		fn, ok := methods[name]
		if !ok {
			return nil
		}
		p.readers[fn] = true
		p.addCallees(p.readers, fn, func(ast.Node, function) bool { return true })
	}
	for fn := range p.readers {
		for n := range ast.Preorder(fn.Body) {
			if id, ok := n.(*ast.Ident); ok && slices.Contains(fieldsOf(p.typ), p.variable(id)) {
				if p.stored[p.variable(id)] = true; id.IsExported() && p.refers(id) {
					return nil
				}
			}
		}
	}
	for _, fn := range p.bodies {
		locks := p.locks(fn)
		p.addCallees(p.helpers, fn, func(call ast.Node, callee function) bool {
			return p.locks(callee) == nil &&
				(holds(locks, call) || p.self(fn) != nil && !callee.Name.IsExported())
		})
	}
	return p
}

// addCallees adds the functions that fn calls, directly or not, if they fit. call is in fn.
func (p *persister) addCallees(set map[function]bool, fn function,
	fits func(call ast.Node, callee function) bool) {
	for n := range ast.Preorder(fn.Body) {
		if callee, ok := p.named(n); ok && !set[callee] && fits(n, callee) {
			set[callee] = true
			p.addCallees(set, callee, func(_ ast.Node, next function) bool { return fits(n, next) })
		}
	}
}

// named returns the function of the package that an identifier refers to.
func (p *persister) named(n ast.Node) (function, bool) {
	id, _ := n.(*ast.Ident)
	fn, ok := p.bodies[p.info.Uses[id]]
	return fn, ok && id != nil
}

// self returns the receiver of a method of the Persister, and otherwise nil.
func (p *persister) self(fn function) ast.Expr {
	if r := fn.Recv; r.NumFields() == 1 && r.List[0].Names != nil &&
		types.Identical(p.typeOf(r.List[0].Type), types.NewPointer(p.typ)) {
		return r.List[0].Names[0]
	}
	return nil
}

// pointer returns the source of a pointer to x if that is a Persister or embeds one, and else "".
func (p *persister) pointer(x ast.Expr) string {
	t, source := p.typeOf(x), types.ExprString(x)
	field, _, _ := types.LookupFieldOrMethod(t, true, p.pkg, "Persister")
	if v, ok := field.(*types.Var); ok && v.Embedded() {
		t, source = v.Type(), source+".Persister"
	}
	if types.Identical(t, p.typ) {
		return "&" + source
	} else if types.Identical(t, types.NewPointer(p.typ)) {
		return source
	}
	return ""
}

// owner returns the Persister of which x is a part, or nil.
func (p *persister) owner(x ast.Expr) ast.Expr {
	for ; wholeOf(x) != nil; x = wholeOf(x) {
		s, selects := x.(*ast.SelectorExpr)
		if p.pointer(wholeOf(x)) != "" && (!selects || p.variable(s.Sel) == nil ||
			slices.Contains(fieldsOf(p.typ), p.variable(s.Sel))) {
			return wholeOf(x)
		}
	}
	return nil
}

// isStored reports whether x is a part of a stored field, or a whole Persister.
func (p *persister) isStored(x ast.Expr) bool {
	if _, star := x.(*ast.StarExpr); star && p.typeOf(x) == p.typ {
		return true
	}
	s, ok := x.(*ast.SelectorExpr)
	return ok && p.stored[p.variable(s.Sel)] || x != nil && p.isStored(wholeOf(x))
}

// leaks reports whether a function returns a pointer through which its caller can write a stored
// field.
func (p *persister) leaks(fn function) bool {
	for n := range ast.Preorder(fn.Body) {
		if r, ok := n.(*ast.ReturnStmt); ok && slices.ContainsFunc(r.Results,
			func(x ast.Expr) bool {
				_, bytes := p.typeOf(x).Underlying().(*types.Slice)
				return p.isStored(x) && p.refers(x) && !bytes
			}) {
			return true
		}
	}
	return false
}

// writesIn returns the nodes of a function that may write to a Persister, each with that Persister
// or, if it is unknown, with nil. callers are the functions whose writes are being looked for.
func (p *persister) writesIn(fn function, callers []function) map[ast.Node]ast.Expr {
	writes := map[ast.Node]ast.Expr{}
	ast.PreorderStack(fn.Body, nil, func(n ast.Node, stack []ast.Node) bool {
		at, targets := n, targetsOf(n)
		for _, outer := range stack[max(0, len(stack)-3):] { // a call that is a statement
			if _, ok := outer.(*ast.ExprStmt); ok {
				at = outer
			}
		}
		switch n := n.(type) {
		case *ast.UnaryExpr:
			if n.Op == token.AND {
				targets = []ast.Expr{n.X}
			}
		case *ast.CallExpr:
			if name := lastName(n.Fun); name == "copy" && n.Args != nil {
				targets = n.Args[:1]
			} else if !isLocking(name) && (n.Args != nil || at != n) { // such as buffer.Reset()
				targets = []ast.Expr{n.Fun}
			}
		case *ast.Ident:
			if callee, _ := p.named(n); p.helpers[callee] && !p.readers[callee] &&
				!slices.Contains(callers, callee) &&
				len(p.writesIn(callee, append(callers, fn))) > 0 {
				method, _ := stack[len(stack)-1].(ast.Expr)
				writes[at] = p.owner(method)
			}
		}
		if i := slices.IndexFunc(targets, p.isStored); i >= 0 {
			writes[at] = p.owner(targets[i])
		}
		return true
	})
	return writes
}

// A locking is a statement that takes or releases the Persister's lock.
type locking struct {
	ast.Node
	method   ast.Expr
	deferred bool
}

// locks returns those of a function, in the order of the source.
func (p *persister) locks(fn function) (all []locking) {
	ast.PreorderStack(fn.Body, nil, func(n ast.Node, stack []ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok && isLocking(lastName(call.Fun)) &&
			(p.self(fn) != nil || p.owner(call.Fun) != nil) {
			l := locking{Node: call, method: call.Fun}
			for _, outer := range stack {
				if _, ok := outer.(*ast.DeferStmt); ok {
					l.Node, l.deferred = outer, true
				}
			}
			all = append(all, l)
		}
		return true
	})
	return all
}

// holds reports whether a function with these statements may hold the lock at one of its nodes.
func holds(locks []locking, n ast.Node) bool {
	return locks != nil && locks[0].Pos() < n.Pos() && slices.ContainsFunc(locks,
		func(l locking) bool { return l.deferred || n.Pos() < l.Pos() })
}
