package course

import (
	"go/ast"
	"go/types"
)

// A nameResolver determines what the identifiers in a student's package refer to. It works with
// incomplete type information: imports from outside the student's repository are empty packages,
// so their members are unknown.
type nameResolver struct {
	pkg  *types.Package
	info *types.Info // must record Defs and Uses
}

// isResolved reports whether the type checker found the declaration that ident refers to.
func (r nameResolver) isResolved(ident *ast.Ident) bool { return r.info.Uses[ident] != nil }

// objectOf returns the object that ident refers to. It returns nil if ident is itself a
// declaration, or if the object is unknown.
func (r nameResolver) objectOf(ident *ast.Ident) types.Object {
	if object := r.info.Uses[ident]; object != nil {
		return object
	}
	if _, isDeclaration := r.info.Defs[ident]; isDeclaration {
		return nil
	}

	// The type checker skips some identifiers in expressions of unknown type, so look the name up
	// in the enclosing scopes.
	scope := r.pkg.Scope().Innermost(ident.Pos())
	if scope == nil {
		return nil
	}
	_, object := scope.LookupParent(ident.Name, ident.Pos())
	return object
}

// packageOf returns the package of a qualified identifier such as time.Sleep. It returns nil if
// selector selects a field or a method.
func (r nameResolver) packageOf(selector *ast.SelectorExpr) *types.Package {
	ident, ok := selector.X.(*ast.Ident)
	if !ok {
		return nil
	}
	pkgName, ok := r.objectOf(ident).(*types.PkgName)
	if !ok {
		return nil
	}
	return pkgName.Imported()
}

// isFuncValue reports whether the function expression fn can be passed as an argument. A built-in
// function can't, and neither can a generic function that lacks some type arguments.
func (r nameResolver) isFuncValue(fn ast.Expr) bool {
	fn, typeArgCount := cutTypeArguments(fn)

	var object types.Object
	switch fn := ast.Unparen(fn).(type) {
	case *ast.Ident:
		object = r.objectOf(fn)
	case *ast.SelectorExpr:
		pkg := r.packageOf(fn)
		if pkg == nil {
			return true // a method value or a field
		}
		if pkg.Path() == "maps" || pkg.Path() == "slices" {
			return false // all functions of these packages are generic
		}
		object = pkg.Scope().Lookup(fn.Sel.Name)
	}

	switch object := object.(type) {
	case *types.Builtin:
		return false
	case *types.Func:
		return object.Signature().TypeParams().Len() == typeArgCount
	default:
		return true
	}
}

// cutTypeArguments splits an expression such as f[K, V] into f and the number of type arguments.
func cutTypeArguments(expr ast.Expr) (ast.Expr, int) {
	switch instance := ast.Unparen(expr).(type) {
	case *ast.IndexExpr:
		return instance.X, 1
	case *ast.IndexListExpr:
		return instance.X, len(instance.Indices)
	default:
		return expr, 0
	}
}

// isGlobalVariable reports whether object, which may be nil, is a package-level variable.
func isGlobalVariable(object types.Object) bool {
	variable, ok := object.(*types.Var)
	return ok && variable.Pkg() != nil && variable.Parent() == variable.Pkg().Scope()
}
