package compat

import (
	"fmt"
	"go/types"
	"maps"
	"reflect"
	"strings"

	"golang.org/x/exp/apidiff"
)

// apidiff does not follow an alias into another package, and misses the fields of structs that are
// embedded by pointer. This file compares what a program can name, which covers both.

// changedSymbols returns the exported names, fields and methods that are gone or have another
// type, with what happened to each. The members of a type that is gone are not listed.
func changedSymbols(before, after *apidiff.Module) map[string]string {
	c := comparer{}
	for _, p := range after.Packages {
		c[p.Path()] = p
	}
	changes := map[string]string{}
	for _, p := range before.Packages {
		for _, name := range p.Scope().Names() {
			old := p.Scope().Lookup(name)
			if !old.Exported() {
				continue
			}
			symbol := strings.TrimPrefix(p.Path(), before.Path+"/") + "." + name
			current := c.successor(old)
			if change := c.compare(old, current); change != "" {
				changes[symbol] = change
			} else if _, isType := old.(*types.TypeName); isType {
				currentMembers := members(current.Type())
				for name, member := range members(old.Type()) {
					if change := c.compare(member, currentMembers[name]); change != "" {
						changes[symbol+"."+name] = change
					}
				}
			}
		}
	}
	return changes
}

// A comparer holds the current packages by import path.
type comparer map[string]*types.Package

// successor returns what the name of a package-level object means now, or nil.
func (c comparer) successor(old types.Object) types.Object {
	if old.Pkg() == nil || c[old.Pkg().Path()] == nil {
		return nil
	}
	return c[old.Pkg().Path()].Scope().Lookup(old.Name())
}

// compare returns how an object has changed, or "" if it has not.
func (c comparer) compare(old, current types.Object) string {
	if current == nil {
		return "removed"
	}
	if from, to := c.declaration(old), c.declaration(current); from != to {
		return fmt.Sprintf("changed from %s to %s", from, to)
	}
	return ""
}

func (c comparer) declaration(o types.Object) string {
	switch o := o.(type) {
	case *types.Const:
		return fmt.Sprintf("const %s = %s", c.spell(o.Type()), o.Val().ExactString())
	case *types.TypeName:
		switch t := o.Type().Underlying().(type) {
		case *types.Struct, *types.Interface: // compared by their members
			return "type " + reflect.TypeOf(t).Elem().Name()
		default:
			return "type " + c.spell(t)
		}
	case *types.Var:
		return "var " + c.spell(o.Type())
	}
	return c.spell(o.Type())
}

// spell returns a type without the names of parameters, and with named types replaced by what
// their names mean now.
func (c comparer) spell(t types.Type) string {
	switch t := types.Unalias(t).(type) {
	case *types.Named:
		if now, ok := c.successor(t.Obj()).(*types.TypeName); ok && now.IsAlias() {
			return c.spell(now.Type())
		}
		return t.String()
	case *types.Pointer:
		return "*" + c.spell(t.Elem())
	case *types.Slice:
		return "[]" + c.spell(t.Elem())
	case *types.Map:
		return "map[" + c.spell(t.Key()) + "]" + c.spell(t.Elem())
	case *types.Signature:
		if t.Variadic() {
			return "variadic func" + c.spell(t.Params()) + c.spell(t.Results())
		}
		return "func" + c.spell(t.Params()) + c.spell(t.Results())
	case *types.Tuple:
		var parts []string
		for v := range t.Variables() {
			parts = append(parts, c.spell(v.Type()))
		}
		return "(" + strings.Join(parts, ", ") + ")"
	default:
		return t.String()
	}
}

// members returns the exported fields and methods of a variable of type t, promoted ones too.
func members(t types.Type) map[string]types.Object {
	found := map[string]types.Object{}
	add := func(o types.Object) {
		if o.Exported() {
			found[o.Name()], _, _ = types.LookupFieldOrMethod(t, true, nil, o.Name())
		}
	}
	for _, receiver := range []types.Type{t, types.NewPointer(t)} {
		for method := range types.NewMethodSet(receiver).Methods() {
			add(method.Obj())
		}
	}
	visitFields(t, map[*types.Struct]bool{}, add)
	maps.DeleteFunc(found, func(_ string, o types.Object) bool { return o == nil }) // ambiguous
	return found
}

// visitFields visits the fields of a struct and of those that it embeds.
func visitFields(t types.Type, seen map[*types.Struct]bool, visit func(types.Object)) {
	if p, ok := t.Underlying().(*types.Pointer); ok {
		t = p.Elem()
	}
	s, ok := t.Underlying().(*types.Struct)
	if !ok || seen[s] {
		return
	}
	seen[s] = true
	for f := range s.Fields() {
		visit(f)
		if f.Embedded() {
			visitFields(f.Type(), seen, visit)
		}
	}
}
