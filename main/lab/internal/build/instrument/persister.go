package instrument

import (
	"go/ast"
	"go/types"
	"slices"
)

// A persister holds the analysis of a package's Persister type, the course's in-memory disk, which
// students may change freely. [HookSaves] uses the analysis to find every write to a Persister,
// and inserts a call to the function Saved (the hook) after each write.
type persister struct {
	typeInfo
	typ   types.Type                // the type Persister
	funcs map[types.Object]function // all functions of the package

	// readers holds ReadRaftState, ReadSnapshot and their callees. The hook calls them.
	readers map[function]bool
	// stored holds the fields that contain the persisted data, which are the fields that the
	// readers use. It also holds their aliases.
	stored map[types.Object]bool
	// helpers holds the functions that may run under the Persister's lock, or do only a part of a
	// save. The hook takes that lock, so it is called by the helpers' callers instead.
	helpers map[function]bool

	hookInserted bool // whether any call of Saved has been inserted
}

// findPersister analyzes a package's Persister. otherPaths lists the files of other packages. It
// returns nil if there is no Persister with the course's read methods, if the hook was already
// inserted, or if another package writes the persisted data directly.
func findPersister(files []*file, otherPaths []string) *persister {
	p := &persister{
		typeInfo: checkTypes(files),
		funcs:    map[types.Object]function{},
		readers:  map[function]bool{},
		stored:   map[types.Object]bool{},
		helpers:  map[function]bool{},
	}
	declaration := p.pkg.Scope().Lookup("Persister")
	if declaration == nil {
		return nil
	}
	p.typ = types.Unalias(declaration.Type())
	if p.member(hookedMarker) != nil {
		return nil
	}
	for _, f := range files {
		for _, fn := range f.declaredFunctions() {
			p.funcs[p.info.Defs[fn.Name]] = fn
		}
	}

	for _, name := range []string{"ReadRaftState", "ReadSnapshot"} {
		if reader, ok := p.funcs[p.member(name)]; ok {
			p.readers[reader] = true
			p.addCallees(p.readers, reader, func(ast.Node, function) bool { return true })
		} else if !slices.ContainsFunc(nestedFields(p.typ), (*types.Var).Embedded) {
			return nil // the method is missing, and no embedded field could provide it
		}
	}
	p.findStoredFields()

	used, written := p.externalUses(otherPaths)
	for field := range written {
		if p.stored[field] {
			return nil
		}
	}
	p.addAliases()
	p.findHelpers(used)
	return p
}

// findStoredFields adds to p.stored the Persister's fields that the readers mention.
func (p *persister) findStoredFields() {
	fields := nestedFields(p.typ)
	for fn := range p.readers {
		for n := range ast.Preorder(fn.Body) {
			if id, ok := n.(*ast.Ident); ok && slices.Contains(fields, p.variableOf(id)) {
				p.stored[p.variableOf(id)] = true
			}
		}
	}
}

// findHelpers fills p.helpers. entryPoints initially holds the Persister's members that other
// packages use. findHelpers extends entryPoints with the functions that this package uses outside
// of the Persister's methods.
func (p *persister) findHelpers(entryPoints map[types.Object]bool) {
	for _, fn := range p.funcs {
		for n := range ast.Preorder(fn.Body) {
			if callee, ok := p.functionNamed(n); ok && !p.isMethod(fn) {
				entryPoints[p.info.Defs[callee.Name]] = true
			}
		}
	}
	for _, fn := range p.funcs {
		lockOps := p.lockOpsIn(fn)
		p.addCallees(p.helpers, fn, func(call ast.Node, callee function) bool {
			isInternal := !entryPoints[p.info.Defs[callee.Name]] && !isCourseSave(callee)
			if p.isMethod(fn) && callee != fn && isInternal {
				return true
			}
			if p.lockOpsIn(callee) != nil { // the callee locks, so its caller can't hold the lock
				return false
			}
			isPublicMethod := p.isMethod(callee) && callee.Name.IsExported()
			mayBePartOfSave := p.isMethod(fn) && !isPublicMethod
			return mayBePartOfSave || mayHoldLock(lockOps, call)
		})
	}
}

// addCallees adds to set the direct and indirect callees of fn for which match returns true. The
// first argument of match is the place in fn at which the chain of calls begins.
func (p *persister) addCallees(set map[function]bool, fn function,
	match func(call ast.Node, callee function) bool) {
	for n := range ast.Preorder(fn.Body) {
		if callee, ok := p.functionNamed(n); ok && !set[callee] && match(n, callee) {
			set[callee] = true
			p.addCallees(set, callee,
				func(_ ast.Node, next function) bool { return match(n, next) })
		}
	}
}

// member returns the Persister's method or field with the given name, or nil.
func (p *persister) member(name string) types.Object {
	object, _, _ := types.LookupFieldOrMethod(p.typ, true, p.pkg, name)
	return object
}

// functionNamed returns the package's function to which the identifier n refers. An interface's
// method is assumed to be the Persister's method of the same name.
func (p *persister) functionNamed(n ast.Node) (function, bool) {
	id, _ := n.(*ast.Ident)
	used, isFunc := p.info.Uses[id].(*types.Func)
	if !isFunc {
		return function{}, false
	}
	fn, ok := p.funcs[used.Origin()]
	if !ok {
		fn, ok = p.funcs[p.member(id.Name)]
	}
	return fn, ok
}

// calleeOf returns the package's function that a call invokes.
func (p *persister) calleeOf(call *ast.CallExpr) (function, bool) {
	return p.functionNamed(lastIdent(call.Fun))
}

// isMethod reports whether fn has a named receiver of type *Persister.
func (p *persister) isMethod(fn function) bool {
	return receiverIdent(fn) != nil &&
		types.Identical(p.typeOf(fn.Recv.List[0].Type), types.NewPointer(p.typ))
}

// receiverIdent returns the name of a method's receiver, or nil.
func receiverIdent(fn function) *ast.Ident {
	if fn.Recv.NumFields() != 1 || fn.Recv.List[0].Names == nil {
		return nil
	}
	return fn.Recv.List[0].Names[0]
}

// pointerSource returns the source of a *Persister expression for x, such as "&rf.disk". It
// returns "" unless x is, points to, or embeds a Persister.
func (p *persister) pointerSource(x ast.Expr) string {
	typ := p.typeOf(x)
	source := types.ExprString(x)
	member, _, _ := types.LookupFieldOrMethod(typ, true, p.pkg, "Persister")
	if field, ok := member.(*types.Var); ok && field.Embedded() {
		typ = field.Type()
		source += ".Persister"
	}
	switch {
	case types.Identical(typ, p.typ):
		return "&" + source
	case types.Identical(typ, types.NewPointer(p.typ)):
		return source
	}
	return ""
}

// isPersister reports whether x is, points to, or embeds a Persister.
func (p *persister) isPersister(x ast.Expr) bool { return p.pointerSource(x) != "" }

// enclosingPersister returns the Persister of which x is a part or a method, or nil. For
// rf.disk.state[0], it returns rf.disk.
func (p *persister) enclosingPersister(x ast.Expr) ast.Expr {
	for ; baseOf(x) != nil; x = baseOf(x) {
		if !p.isPersister(baseOf(x)) {
			continue
		}
		// A struct that embeds a Persister also has fields of its own.
		var field *types.Var
		if selector, ok := x.(*ast.SelectorExpr); ok {
			field = p.variableOf(selector.Sel)
		}
		if field == nil || slices.Contains(nestedFields(p.typ), field) {
			return baseOf(x)
		}
	}
	return nil
}
