package instrument

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"
)

// This file finds the writes to a package's own Persister, whatever its methods and fields are
// called.

// A persister has what is known about a package's Persister.
type persister struct {
	program
	typ     types.Type
	bodies  map[types.Object]function // all functions of the package
	readers map[function]bool         // those that Saved calls
	stored  map[types.Object]bool     // the fields that the readers use, and their aliases
	// Saved takes the Persister's lock. Helpers may run with that lock held, or do only half of a
	// save, so their callers call Saved for them.
	helpers map[function]bool
	told    bool // a call of Saved has been added
}

// findPersister returns nil if the package has no Persister like the course's, if that calls Saved
// already, or if one of the other files writes its fields.
func findPersister(files []*file, others []string) *persister {
	p := &persister{bodies: map[types.Object]function{}, readers: map[function]bool{},
		stored: map[types.Object]bool{}, helpers: map[function]bool{}}
	p.findVariables(files, nil)
	name := p.pkg.Scope().Lookup("Persister")
	if name == nil {
		return nil
	}
	p.typ = types.Unalias(name.Type())
	if p.member("TellsSaved") != nil {
		return nil
	}
	for _, f := range files {
		for _, decl := range f.Decls {
			if d, ok := decl.(*ast.FuncDecl); ok && d.Body != nil {
				p.bodies[p.info.Defs[d.Name]] = function{d, f}
			}
		}
	}
	fields := fieldsOf(p.typ)
	for _, name := range []string{"ReadRaftState", "ReadSnapshot"} {
		if fn, ok := p.bodies[p.member(name)]; ok {
			p.readers[fn] = true
			p.addCallees(p.readers, fn, func(ast.Node, function) bool { return true })
		} else if !slices.ContainsFunc(fields, (*types.Var).Embedded) {
			return nil
		}
	}
	for fn := range p.readers {
		for n := range ast.Preorder(fn.Body) {
			if id, ok := n.(*ast.Ident); ok && slices.Contains(fields, p.variable(id)) {
				p.stored[p.variable(id)] = true
			}
		}
	}
	used, written := p.usesIn(others)
	for field := range written {
		if p.stored[field] {
			return nil
		}
	}
	p.addAliases()
	p.findHelpers(used)
	return p
}

// findHelpers is given the methods that other packages use, and adds those that this one uses from
// outside the Persister.
func (p *persister) findHelpers(used map[types.Object]bool) {
	for _, fn := range p.bodies {
		for n := range ast.Preorder(fn.Body) {
			if callee, ok := p.named(n); ok && p.self(fn) == nil {
				used[p.info.Defs[callee.Name]] = true
			}
		}
	}
	for _, fn := range p.bodies {
		locks := p.locks(fn)
		inside := p.self(fn) != nil
		p.addCallees(p.helpers, fn, func(call ast.Node, callee function) bool {
			if inside && callee != fn && !used[p.info.Defs[callee.Name]] && !isSave(callee) {
				return true
			}
			return p.locks(callee) == nil && (holds(locks, call) ||
				(inside && (p.self(callee) == nil || !callee.Name.IsExported())))
		})
	}
}

// member returns the Persister's method or field of that name, or nil.
func (p *persister) member(name string) types.Object {
	m, _, _ := types.LookupFieldOrMethod(p.typ, true, p.pkg, name)
	return m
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

// named returns the function of the package that an identifier refers to. Behind an interface,
// that may be a method of the Persister.
func (p *persister) named(n ast.Node) (function, bool) {
	id, _ := n.(*ast.Ident)
	used, isFunc := p.info.Uses[id].(*types.Func)
	if !isFunc {
		return function{}, false
	}
	fn, ok := p.bodies[used.Origin()]
	if !ok {
		fn, ok = p.bodies[p.member(id.Name)]
	}
	return fn, ok
}

// called returns the function of the package that a call runs.
func (p *persister) called(call *ast.CallExpr) (function, bool) {
	if s, ok := call.Fun.(*ast.SelectorExpr); ok {
		return p.named(s.Sel)
	}
	return p.named(call.Fun)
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
	t := p.typeOf(x)
	source := types.ExprString(x)
	field, _, _ := types.LookupFieldOrMethod(t, true, p.pkg, "Persister")
	if v, ok := field.(*types.Var); ok && v.Embedded() {
		t = v.Type()
		source = source + ".Persister"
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

// writesIn returns the nodes of a function that may write to a Persister, each with that Persister
// or, if it is unknown, with nil. callers are the functions whose writes are being looked for.
func (p *persister) writesIn(fn function, callers []function) map[ast.Node]ast.Expr {
	writes := map[ast.Node]ast.Expr{}
	ast.PreorderStack(fn.Body, nil, func(n ast.Node, stack []ast.Node) bool {
		at := n
		targets := targetsOf(n)
		for _, outer := range stack[max(0, len(stack)-3):] { // a call that is a statement
			if _, ok := outer.(*ast.ExprStmt); ok {
				at = outer
			}
		}
		targets = slices.DeleteFunc(slices.Clone(targets), // to set an alias writes nothing
			func(x ast.Expr) bool { return p.variable(x) != nil })
		switch n := n.(type) {
		case *ast.CallExpr:
			targets = p.changedBy(n, at != n)
		case *ast.CompositeLit: // an alias without a name
			targets = p.sharing(n.Elts)
		case *ast.Ident:
			if callee, _ := p.named(n); p.isToldByCaller(callee) &&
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

// isToldByCaller reports whether the writes of a function count as those of its callers. What a
// reader writes on the way to its result is no save, nor is what a constructor writes.
func (p *persister) isToldByCaller(fn function) bool {
	if p.readers[fn] {
		return fn.Type.Results == nil
	}
	constructs := fn.FuncDecl != nil && fn.Recv == nil && fn.Type.Results.NumFields() > 0 &&
		p.pointer(fn.Type.Results.List[0].Type) != "" &&
		!slices.ContainsFunc(fn.Type.Params.List,
			func(f *ast.Field) bool { return p.pointer(f.Type) != "" })
	return p.helpers[fn] && !constructs
}

// changedBy returns what a call may write to, unless the package has the function's source.
func (p *persister) changedBy(call *ast.CallExpr, isStatement bool) []ast.Expr {
	name := lastName(call.Fun)
	if _, known := p.called(call); known || isHarmless(name) {
		return nil
	} else if name == "copy" && call.Args != nil {
		return call.Args[:1]
	}
	all := p.sharing(call.Args)
	if call.Args != nil || isStatement { // such as buffer.Reset()
		all = append(all, call.Fun)
	}
	return all
}

// isHarmless reports whether a function of Go or its library saves nothing.
func isHarmless(name string) bool {
	return name == "len" || isLocking(name) || strings.HasPrefix(name, "Print") ||
		strings.HasPrefix(name, "Sprint")
}

// A locking is a statement that takes or releases the Persister's lock.
type locking struct {
	ast.Node
	method   ast.Expr
	deferred bool
	releases bool
}

// locks returns those of a function, in the order of the source.
func (p *persister) locks(fn function) (all []locking) {
	ast.PreorderStack(fn.Body, nil, func(n ast.Node, stack []ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok && p.lockingName(call) != "" &&
			(p.self(fn) != nil || p.owner(call.Fun) != nil) {
			l := locking{Node: call, method: call.Fun,
				releases: strings.EqualFold(p.lockingName(call), "Unlock")}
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

// lockingName returns a name such as Unlock if a call takes or releases a lock, and otherwise "".
func (p *persister) lockingName(call *ast.CallExpr) string {
	if fn, ok := p.called(call); ok && p.self(fn) != nil && halfOfLocking(fn) != "" {
		return halfOfLocking(fn)
	} else if isLocking(lastName(call.Fun)) {
		return lastName(call.Fun)
	}
	return ""
}

// halfOfLocking is lockingName for a function that only takes a lock, or only releases it.
func halfOfLocking(fn function) (name string) {
	for n := range ast.Preorder(fn.Body) {
		if s, ok := n.(*ast.SelectorExpr); ok && isLocking(s.Sel.Name) {
			if name != "" {
				return ""
			}
			name = s.Sel.Name
		}
	}
	return name
}

// holds reports whether a function with these statements may hold the lock at one of its nodes.
func holds(locks []locking, n ast.Node) bool {
	return locks != nil && locks[0].Pos() < n.Pos() && slices.ContainsFunc(locks,
		func(l locking) bool { return l.deferred || n.Pos() < l.Pos() })
}
