package instrument

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"
)

// This file tells a server's state from local variables and messages, and gives each variable the
// key by which notes name it: see stall.Note.

// variables has what is known about the variables of a package.
type variables struct {
	info    types.Info
	pkg     *types.Package
	state   map[types.Type]bool         // the structs that hold state
	servers map[types.Type]bool         // those of them that have handlers
	sources map[types.Object][]ast.Expr // what is assigned to each variable
	shared  map[types.Object]bool       // the local variables that a closure changes
	unsure  map[*types.Var]bool         // see [program.findUnsure]

	appended map[types.Object]bool // the fields that grow by append
}

// findVariables checks the package's types without its imports, whose names stay unknown.
func (p *program) findVariables(files []*file, all []function) {
	p.variables = variables{state: map[types.Type]bool{}, servers: map[types.Type]bool{},
		sources: map[types.Object][]ast.Expr{}, shared: map[types.Object]bool{},
		unsure: map[*types.Var]bool{}, appended: map[types.Object]bool{},
		info: types.Info{Types: map[ast.Expr]types.TypeAndValue{},
			Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{}}}
	if len(files) == 0 {
		return
	}
	var syntax []*ast.File
	for _, f := range files {
		assumeLengths(f.File)
		syntax = append(syntax, f.File)
	}
	p.pkg, _ = (&types.Config{Error: func(error) {}}).Check("", files[0].fset, syntax, &p.info)
	for _, fn := range all {
		if fn.Recv.NumFields() == 1 && !exempt(fn.FuncDecl) {
			if t, ok := p.typeOf(fn.Recv.List[0].Type).(*types.Pointer); ok {
				p.addState(t)
				p.servers[t.Elem()] = p.servers[t.Elem()] || isHandler(fn.FuncDecl)
			}
		}
		p.findSources(fn.Body, fn)
	}
	for _, fn := range all {
		p.findUnsure(fn)
	}
}

// addState adds the structs that a value of a type holds, except for messages.
func (p *program) addState(t types.Type) {
	switch t := types.Unalias(t).(type) {
	case *types.Chan:
	case interface{ Elem() types.Type }:
		p.addState(t.Elem())
	case *types.Struct:
		for field := range t.Fields() {
			p.addState(field.Type())
		}
	case *types.Named:
		if name := t.Obj().Name(); !p.state[t] && !p.requests[name] && !p.replies[name] {
			p.state[t] = true
			p.addState(t.Underlying())
		}
	}
}

// findSources records the assignments in the body of a function or a closure.
func (p *program) findSources(body *ast.BlockStmt, fn ast.Node) {
	ast.Inspect(body, func(n ast.Node) bool {
		if closure, ok := n.(*ast.FuncLit); ok {
			p.findSources(closure.Body, closure)
			return false
		}
		for _, w := range assignments(n) {
			if v := p.variable(w.target); v != nil {
				p.sources[v] = append(p.sources[v], w.value)
				p.shared[v] = p.shared[v] || v.Pos() < fn.Pos()
			}
			field, isField := w.target.(*ast.SelectorExpr)
			call, isCall := w.value.(*ast.CallExpr)
			if isCall && isField && lastName(call.Fun) == "append" {
				p.appended[p.variable(field.Sel)] = true
			}
		}
		return true
	})
}

// typeOf returns the type of x, which is invalid if it comes from an import.
func (p *program) typeOf(x ast.Expr) types.Type {
	if t := p.info.TypeOf(x); t != nil {
		return types.Unalias(t)
	}
	return types.Typ[types.Invalid]
}

// variable returns the variable or the field that x names, or nil.
func (p *program) variable(x ast.Expr) *types.Var {
	if id, ok := ast.Unparen(x).(*ast.Ident); ok && id.Name != "_" {
		if v, ok := p.info.ObjectOf(id).(*types.Var); ok {
			return v.Origin()
		}
	}
	return nil
}

// refers reports whether a copy of x shares memory with x.
func (p *program) refers(x ast.Expr) bool {
	switch p.typeOf(x).Underlying().(type) {
	case *types.Pointer, *types.Map, *types.Slice:
		return true
	}
	u, ok := x.(*ast.UnaryExpr)
	return ok && u.Op == token.AND
}

// holdsState reports whether the fields of x are state.
func (p *program) holdsState(x ast.Expr) bool {
	t, ok := p.typeOf(x).(*types.Pointer)
	if ok {
		_, ok = t.Elem().Underlying().(*types.Struct)
	}
	return (ok && p.state[t.Elem()]) || p.servers[p.typeOf(x)]
}

// stateOf returns the field of state or the global variable that x is, or is a part of. Otherwise
// it returns nil. indirect means the memory to which x refers, and not x itself.
func (p *program) stateOf(x ast.Expr, indirect bool) *types.Var {
	if v := p.variable(x); v != nil {
		if v.Parent() == p.pkg.Scope() {
			return v
		} else if from := p.sources[v]; indirect && len(from) == 1 && from[0] != nil &&
			v.Kind() == types.LocalVar && p.isOlder(root(from[0]), v) {
			return p.stateOf(from[0], true) // v is another name for it
		}
	}
	whole := wholeOf(x)
	if whole == nil {
		return nil
	}
	_, star := x.(*ast.StarExpr)
	outer := p.stateOf(whole, indirect || star || p.refers(whole))
	if s, ok := x.(*ast.SelectorExpr); ok && p.variable(s.Sel) != nil &&
		(outer != nil || p.holdsState(whole) || (indirect && p.state[p.typeOf(whole)] &&
			p.isReceiver(whole))) {
		return p.variable(s.Sel)
	}
	return outer
}

// isOlder reports whether x is a global variable, or is declared before v.
func (p *program) isOlder(x ast.Expr, v *types.Var) bool {
	o := p.variable(x)
	return o != nil && (o.Pos() < v.Pos() || o.Parent() == p.pkg.Scope())
}

func (p *program) isReceiver(x ast.Expr) bool {
	v := p.variable(x)
	return v != nil && v.Kind() == types.RecvVar
}

func (p *program) stateKey(v *types.Var) string {
	if p.unsure[v] {
		return fmt.Sprint(v.Name(), "#", v.Pos(), "?")
	}
	return fmt.Sprint(v.Name(), "#", v.Pos())
}

// fieldsOf returns the fields of a struct, and those of the structs among them.
func fieldsOf(t types.Type) (all []*types.Var) {
	if s, ok := t.Underlying().(*types.Struct); ok {
		for field := range s.Fields() {
			all = append(append(all, field.Origin()), fieldsOf(field.Type())...)
		}
	}
	return all
}

// usesAddress matches the calls whose effect on a pointer is known.
var usesAddress = regexp.MustCompile(`^atomic\.[^C]|\.(Encode|Decode|Marshal|Unmarshal)$`)

// findUnsure finds the fields whose writes the notes may not tell: their address goes elsewhere, or
// a write to them may fail.
func (p *program) findUnsure(fn function) {
	ast.PreorderStack(fn.Body, nil, func(n ast.Node, stack []ast.Node) bool {
		var x ast.Expr
		if u, ok := n.(*ast.UnaryExpr); ok && u.Op == token.AND && lastName(u.X) != "" {
			call, ok := stack[len(stack)-1].(*ast.CallExpr)
			if !ok || !usesAddress.MatchString(types.ExprString(call.Fun)) {
				x = u.X
			}
		} else if s, ok := n.(*ast.SelectorExpr); ok &&
			strings.HasPrefix(s.Sel.Name, "CompareAnd") {
			x = s.X
		}
		if v := p.stateOf(x, false); v != nil {
			for _, field := range append(fieldsOf(v.Type()), v) {
				p.unsure[field] = true
			}
		}
		return true
	})
}

// localKey returns the key of a local variable or of a part of it, and "" for anything else.
func (p *program) localKey(x ast.Expr) string {
	part := ""
	for ; wholeOf(x) != nil; x = wholeOf(x) {
		switch x := x.(type) {
		case *ast.SelectorExpr:
			part = "." + x.Sel.Name
		case *ast.IndexExpr:
			part = "."
		}
	}
	switch v := p.variable(x); {
	case v == nil, v.IsField(), v.Parent() == p.pkg.Scope(), p.isReceiver(x) && p.holdsState(x):
		return ""
	case p.shared[v]:
		return fmt.Sprint(v.Name(), "&", v.Pos())
	default:
		return fmt.Sprint(v.Name(), "@", v.Pos(), part)
	}
}

// A keys is a set of keys in the order of the source.
type keys []string

func (k *keys) add(more ...string) {
	for _, key := range more {
		if key != "" && !slices.Contains(*k, key) {
			*k = append(*k, key)
		}
	}
}

// reads returns the variables that expressions read, and the state that is read by the functions
// which they call only for a value.
func (f *file) reads(list ...ast.Expr) (all keys) {
	for _, x := range list {
		if x != nil {
			f.addReads(&all, x, 0)
		}
	}
	return all
}

func (f *file) addReads(all *keys, n ast.Node, depth int) {
	const deepest = 3
	methods := map[ast.Node]bool{}
	wholes := map[ast.Node]bool{}
	ast.Inspect(n, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.ExprStmt: // it locks or logs
			return false
		case *ast.CallExpr:
			methods[n.Fun] = true
			for _, fn := range f.callees(n) {
				if depth < deepest && !fn.effect().acts && !stopping.MatchString(fn.Name.Name) {
					fn.file.addReads(all, fn.Body, depth+1)
				}
			}
		case *ast.IndexExpr: // a copy of a struct reads its fields
			if !wholes[n] && f.stateOf(n, false) != nil {
				for _, field := range fieldsOf(f.typeOf(n)) {
					all.add(f.stateKey(field))
				}
			}
		case *ast.Ident, *ast.SelectorExpr:
			x := n.(ast.Expr)
			if v := f.stateOf(x, f.refers(x)); v != nil {
				all.add(f.stateKey(v))
			}
			wholes[wholeOf(x)] = !methods[n]
			if depth == 0 && !methods[n] && !wholes[n] {
				all.add(f.localKey(x))
			}
		}
		return true
	})
}
