package prune

import (
	"go/ast"
	"go/types"
	"slices"
)

// Rules say what to keep. Each gets an import path and a name, which is Type.Method for a method.
type Rules struct {
	// Root reports whether a declaration is needed in any case.
	Root func(pkg, name string) bool
	// Reflected reports whether an exported method is needed whenever its type is, as an RPC
	// handler is. Any other stays only if it is used, directly or perhaps through an interface.
	Reflected func(pkg, name string) bool
	// Emptied reports whether a function loses its body. It then returns zero values.
	Emptied func(pkg, name string) bool
}

// A declaration is a function, or a group of constants, variables or types.
type declaration struct {
	ast.Decl
	pkg      *Package
	names    []string
	receiver *types.TypeName // of a method
}

// A walk finds the declarations that the roots need.
type walk struct {
	*Program
	Rules
	all      []*declaration
	declares map[types.Object]*declaration
	kept     map[ast.Decl]bool
	emptied  map[ast.Decl]bool
	reached  map[*Package]bool
	imports  map[*types.PkgName]bool // that kept code uses
	// the interfaces through which a method may be called, by its name
	interfaces map[string][]*types.Interface
}

func (p *Program) walk(rules Rules) *walk {
	w := &walk{Program: p, Rules: rules, declares: map[types.Object]*declaration{},
		kept: map[ast.Decl]bool{}, emptied: map[ast.Decl]bool{}, reached: map[*Package]bool{},
		imports: map[*types.PkgName]bool{}, interfaces: map[string][]*types.Interface{}}
	w.noteInterface(types.Universe.Lookup("error").Type())
	for _, pkg := range p.Packages {
		for _, f := range pkg.files {
			for _, decl := range f.syntax.Decls {
				w.index(pkg, decl)
			}
		}
		if scope := pkg.types.Scope(); pkg.files == nil {
			for _, name := range scope.Names() {
				w.noteInterface(scope.Lookup(name).Type())
			}
		}
	}
	for before := -1; len(w.kept) > before; {
		before = len(w.kept)
		for _, d := range w.all {
			if !w.kept[d.Decl] && w.needs(d) {
				w.keep(d)
			}
		}
	}
	return w
}

func (w *walk) index(pkg *Package, decl ast.Decl) {
	d := &declaration{Decl: decl, pkg: pkg}
	add := func(prefix string, ids ...*ast.Ident) {
		for _, id := range ids {
			d.names = append(d.names, prefix+id.Name)
			w.declares[w.info.Defs[id]] = d
		}
	}
	switch decl := decl.(type) {
	case *ast.FuncDecl:
		prefix := ""
		if recv := w.info.Defs[decl.Name].(*types.Func).Signature().Recv(); recv != nil {
			t := types.Unalias(recv.Type())
			if pointer, ok := t.(*types.Pointer); ok {
				t = types.Unalias(pointer.Elem())
			}
			d.receiver = t.(*types.Named).Obj()
			prefix = d.receiver.Name() + "."
		}
		add(prefix, decl.Name)
	case *ast.GenDecl:
		for _, spec := range decl.Specs {
			switch spec := spec.(type) {
			case *ast.TypeSpec:
				add("", spec.Name)
			case *ast.ValueSpec:
				add("", spec.Names...)
			}
		}
	}
	if d.names != nil {
		w.all = append(w.all, d)
	}
}

// needs reports whether a declaration must stay although no kept code names it.
func (w *walk) needs(d *declaration) bool {
	path := d.pkg.ImportPath
	switch {
	case slices.ContainsFunc(d.names, func(name string) bool { return w.Root(path, name) }):
		return true
	case w.reached[d.pkg] && (d.names[0] == "init" || d.pkg.hasVariants()):
		return true
	case d.receiver == nil || !w.kept[w.declares[d.receiver].Decl]:
		return false
	}
	name := d.Decl.(*ast.FuncDecl).Name
	return (name.IsExported() && w.Reflected(path, d.names[0])) ||
		slices.Contains([]string{"Is", "As", "Unwrap"}, name.Name) || // package errors calls them
		slices.ContainsFunc(w.interfaces[name.Name], func(i *types.Interface) bool {
			return hasMethods(d.receiver, i)
		})
}

// hasMethods compares only names, since the type or the interface may be generic.
func hasMethods(t *types.TypeName, i *types.Interface) bool {
	for m := range i.Methods() {
		found, _, _ := types.LookupFieldOrMethod(t.Type(), true, m.Pkg(), m.Name())
		if found == nil {
			return false
		}
	}
	return true
}

func (w *walk) noteInterface(t types.Type) {
	if i, ok := t.Underlying().(*types.Interface); ok {
		for m := range i.Methods() {
			if m.Exported() || w.byPath[m.Pkg().Path()].files != nil {
				w.interfaces[m.Name()] = append(w.interfaces[m.Name()], i)
			}
		}
	}
}

// keep keeps a declaration and all that it names.
func (w *walk) keep(d *declaration) {
	if d == nil || w.kept[d.Decl] {
		return
	}
	w.kept[d.Decl], w.reached[d.pkg] = true, true
	_, isFunc := d.Decl.(*ast.FuncDecl)
	w.emptied[d.Decl] = isFunc && w.Emptied(d.pkg.ImportPath, d.names[0])
	ast.Inspect(d.Decl, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.BlockStmt:
			return !w.emptied[d.Decl]
		case *ast.InterfaceType:
			w.noteInterface(w.info.TypeOf(n))
		case *ast.Ident:
			switch used := w.info.Uses[n].(type) {
			case nil:
			case *types.PkgName:
				w.imports[used] = true
			case *types.Func:
				w.keep(w.declares[used.Origin()])
			default:
				w.keep(w.declares[used])
			}
		}
		return true
	})
}
