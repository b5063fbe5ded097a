package prune

import (
	"go/ast"
	"go/types"
	"slices"
)

// A declaration is the unit that is kept or removed: a function, a method, or a group of
// constants, variables or types.
type declaration struct {
	node     ast.Decl
	pkg      *Package
	names    []string        // the declared names; a method is named "Type.Method"
	receiver *types.TypeName // nil unless the declaration is a method
}

// A reachability holds the state of the analysis that determines which declarations are reachable
// from the roots that the [Rules] select.
type reachability struct {
	prog  *Program
	rules Rules

	decls        []*declaration // all declarations of the prunable packages
	declByObject map[types.Object]*declaration

	// interfacesByMethod maps a method name to the interfaces through which a method of that name
	// could be called.
	interfacesByMethod map[string][]*types.Interface

	// The results of the analysis.
	keptDecls    map[ast.Decl]bool
	stubbedDecls map[ast.Decl]bool // functions that are kept without their bodies
	keptPackages map[*Package]bool
	usedImports  map[*types.PkgName]bool
}

// analyzeReachability determines which declarations of prog must be kept.
func analyzeReachability(prog *Program, rules Rules) *reachability {
	r := &reachability{
		prog:               prog,
		rules:              rules,
		declByObject:       map[types.Object]*declaration{},
		interfacesByMethod: map[string][]*types.Interface{},
		keptDecls:          map[ast.Decl]bool{},
		stubbedDecls:       map[ast.Decl]bool{},
		keptPackages:       map[*Package]bool{},
		usedImports:        map[*types.PkgName]bool{},
	}
	r.addInterface(types.Universe.Lookup("error").Type())
	for _, pkg := range prog.Packages {
		r.addPackage(pkg)
	}

	// Keeping a type or an interface can make more methods necessary, so iterate to a fixed point.
	for changed := true; changed; {
		changed = false
		for _, decl := range r.decls {
			if !r.isKept(decl.node) && r.isImplicitlyNeeded(decl) {
				r.keep(decl)
				changed = true
			}
		}
	}
	return r
}

func (r *reachability) isKept(node ast.Decl) bool { return r.keptDecls[node] }

// addPackage indexes the declarations of a prunable package, or the interfaces of any other
// package.
func (r *reachability) addPackage(pkg *Package) {
	if pkg.files == nil {
		scope := pkg.types.Scope()
		for _, name := range scope.Names() {
			r.addInterface(scope.Lookup(name).Type())
		}
		return
	}
	for _, file := range pkg.files {
		for _, node := range file.syntax.Decls {
			r.addDeclaration(pkg, node)
		}
	}
}

// addDeclaration indexes a top-level declaration. It ignores imports.
func (r *reachability) addDeclaration(pkg *Package, node ast.Decl) {
	decl := &declaration{node: node, pkg: pkg}
	var idents []*ast.Ident
	switch node := node.(type) {
	case *ast.FuncDecl:
		idents = append(idents, node.Name)
		decl.receiver = receiverType(r.prog.info.Defs[node.Name].(*types.Func))
	case *ast.GenDecl:
		for _, spec := range node.Specs {
			switch spec := spec.(type) {
			case *ast.TypeSpec:
				idents = append(idents, spec.Name)
			case *ast.ValueSpec:
				idents = append(idents, spec.Names...)
			}
		}
	}
	if len(idents) == 0 {
		return
	}

	for _, ident := range idents {
		name := ident.Name
		if decl.receiver != nil {
			name = decl.receiver.Name() + "." + name
		}
		decl.names = append(decl.names, name)
		r.declByObject[r.prog.info.Defs[ident]] = decl
	}
	r.decls = append(r.decls, decl)
}

// receiverType returns the type on which fn is declared, or nil if fn is not a method.
func receiverType(fn *types.Func) *types.TypeName {
	receiver := fn.Signature().Recv()
	if receiver == nil {
		return nil
	}
	typ := types.Unalias(receiver.Type())
	if pointer, ok := typ.(*types.Pointer); ok {
		typ = types.Unalias(pointer.Elem())
	}
	return typ.(*types.Named).Obj()
}

// addInterface records typ, if it is an interface, under each of its methods that a type in a
// prunable package could implement.
func (r *reachability) addInterface(typ types.Type) {
	iface, ok := typ.Underlying().(*types.Interface)
	if !ok {
		return
	}
	for method := range iface.Methods() {
		if method.Exported() || r.prog.byPath[method.Pkg().Path()].files != nil {
			name := method.Name()
			r.interfacesByMethod[name] = append(r.interfacesByMethod[name], iface)
		}
	}
}

// isImplicitlyNeeded reports whether decl must be kept even if no kept code refers to it.
func (r *reachability) isImplicitlyNeeded(decl *declaration) bool {
	for _, name := range decl.names {
		if r.rules.IsRoot(decl.pkg.ImportPath, name) {
			return true
		}
	}
	if r.keptPackages[decl.pkg] {
		// Files for other platforms are not analyzed, and may refer to anything in their package.
		if decl.names[0] == "init" || len(decl.pkg.otherPlatformFiles()) > 0 {
			return true
		}
	}
	isMethodOfKeptType := decl.receiver != nil && r.isKept(r.declByObject[decl.receiver].node)
	return isMethodOfKeptType && r.mayBeCalledDynamically(decl)
}

// mayBeCalledDynamically reports whether a method could be called by reflection or through an
// interface.
func (r *reachability) mayBeCalledDynamically(method *declaration) bool {
	name := method.node.(*ast.FuncDecl).Name.Name
	if ast.IsExported(name) &&
		r.rules.IsCalledByReflection(method.pkg.ImportPath, method.names[0]) {
		return true
	}
	if name == "Is" || name == "As" || name == "Unwrap" {
		return true // package errors calls these through unnamed interfaces
	}
	return slices.ContainsFunc(r.interfacesByMethod[name], func(iface *types.Interface) bool {
		return hasAllMethods(method.receiver, iface)
	})
}

// hasAllMethods reports whether typ has every method of iface. It compares only the names, because
// the type or the interface may be generic.
func hasAllMethods(typ *types.TypeName, iface *types.Interface) bool {
	for method := range iface.Methods() {
		found, _, _ := types.LookupFieldOrMethod(typ.Type(), true, method.Pkg(), method.Name())
		if found == nil {
			return false
		}
	}
	return true
}

// keep marks decl, and recursively everything that it refers to, as kept.
func (r *reachability) keep(decl *declaration) {
	r.keptDecls[decl.node] = true
	r.keptPackages[decl.pkg] = true

	_, isFunc := decl.node.(*ast.FuncDecl)
	isStub := isFunc && r.rules.ShouldStub(decl.pkg.ImportPath, decl.names[0])
	r.stubbedDecls[decl.node] = isStub

	ast.Inspect(decl.node, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.BlockStmt:
			return !isStub
		case *ast.InterfaceType:
			r.addInterface(r.prog.info.TypeOf(node))
		case *ast.Ident:
			if object := r.prog.info.Uses[node]; object != nil {
				r.keepObject(object)
			}
		}
		return true
	})
}

// keepObject keeps the import or the top-level declaration that declares object, if there is one.
func (r *reachability) keepObject(object types.Object) {
	if pkgName, ok := object.(*types.PkgName); ok {
		r.usedImports[pkgName] = true
		return
	}
	if fn, ok := object.(*types.Func); ok {
		object = fn.Origin() // the generic function, if fn is an instantiation
	}
	if decl := r.declByObject[object]; decl != nil && !r.isKept(decl.node) {
		r.keep(decl)
	}
}
