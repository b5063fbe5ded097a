package instrument

import (
	"go/ast"
	"go/token"
	"go/types"
)

// typeInfo is the result of type-checking a package without its imports. Everything that comes from
// an import has an invalid type.
type typeInfo struct {
	info types.Info
	pkg  *types.Package
}

// checkTypes type-checks the files of a package, and ignores all errors.
func checkTypes(files []*file) typeInfo {
	t := typeInfo{info: types.Info{
		Types: map[ast.Expr]types.TypeAndValue{},
		Defs:  map[*ast.Ident]types.Object{},
		Uses:  map[*ast.Ident]types.Object{},
	}}
	if len(files) == 0 {
		return t
	}
	var syntax []*ast.File
	for _, f := range files {
		fakeArrayLengths(f.File)
		syntax = append(syntax, f.File)
	}
	config := types.Config{Error: func(error) {}} // continue after errors
	t.pkg, _ = config.Check("", files[0].fset, syntax, &t.info)
	return t
}

// fakeArrayLengths gives all array types in a syntax tree an arbitrary literal length. An imported
// length, as in [shardcfg.NShards]Shard, would make the whole type invalid, and hide its elements.
func fakeArrayLengths(file *ast.File) {
	for n := range ast.Preorder(file) {
		if array, ok := n.(*ast.ArrayType); ok && array.Len != nil {
			array.Len = &ast.BasicLit{ValuePos: array.Len.Pos(), Kind: token.INT, Value: "99"}
		}
	}
}

// typeOf returns the type of x, or the invalid type if it is unknown. It never returns nil.
func (t *typeInfo) typeOf(x ast.Expr) types.Type {
	if typ := t.info.TypeOf(x); typ != nil {
		return types.Unalias(typ)
	}
	return types.Typ[types.Invalid]
}

// variableOf returns the variable or field that the identifier x denotes, or nil.
func (t *typeInfo) variableOf(x ast.Expr) *types.Var {
	if id, ok := ast.Unparen(x).(*ast.Ident); ok && id.Name != "_" {
		if v, ok := t.info.ObjectOf(id).(*types.Var); ok {
			return v.Origin()
		}
	}
	return nil
}

func (t *typeInfo) isGlobal(v *types.Var) bool { return v.Parent() == t.pkg.Scope() }

// isReceiver reports whether x is the receiver of a method.
func (t *typeInfo) isReceiver(x ast.Expr) bool {
	v := t.variableOf(x)
	return v != nil && v.Kind() == types.RecvVar
}

// isReference reports whether x is a pointer, a map or a slice, so that a copy shares its memory.
func (t *typeInfo) isReference(x ast.Expr) bool {
	switch t.typeOf(x).Underlying().(type) {
	case *types.Pointer, *types.Map, *types.Slice:
		return true
	}
	return addressOperand(x) != nil
}

// isFunc reports whether x is a function, or a function type.
func (t *typeInfo) isFunc(x ast.Expr) bool {
	_, ok := t.typeOf(x).Underlying().(*types.Signature)
	return ok
}

// A containerType is a pointer, array, slice, map or channel type.
type containerType interface{ Elem() types.Type }

// nestedFields returns the fields of a struct type, each followed by its own fields if it is a
// struct. For any other type, it returns nil.
func nestedFields(t types.Type) []*types.Var {
	structType, ok := t.Underlying().(*types.Struct)
	if !ok {
		return nil
	}
	var fields []*types.Var
	for field := range structType.Fields() {
		fields = append(fields, field.Origin())
		fields = append(fields, nestedFields(field.Type())...)
	}
	return fields
}
