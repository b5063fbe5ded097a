package course

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
)

// globalVariableNames returns the names of the package-level variables in files.
func globalVariableNames(files []*ast.File) []string {
	var names []string
	for _, spec := range valueSpecs(files, token.VAR) {
		for _, ident := range spec.Names {
			if ident.Name != "_" {
				names = append(names, ident.Name)
			}
		}
	}
	return names
}

// mutableGlobals returns the names of the package-level variables in files that may hold state. It
// omits variables that are effectively constants, such as "var debug = false".
//
// The analysis compares only names. An assignment to a local variable or a field therefore also
// marks a package-level variable of the same name as mutable.
func mutableGlobals(files []*ast.File) []string {
	isMutable := modifiedNames(files)
	for _, spec := range valueSpecs(files, token.VAR) {
		for i, ident := range spec.Names {
			// An explicit type could have methods that modify the variable.
			hasInferredType := spec.Type == nil && i < len(spec.Values)
			if !hasInferredType || !isConstantLike(spec.Values[i]) {
				isMutable[ident.Name] = true
			}
		}
	}
	return slices.DeleteFunc(globalVariableNames(files),
		func(name string) bool { return !isMutable[name] })
}

// constantLikeCallee matches the functions whose results are effectively constant if their
// arguments are, such as errors.New and flag.Bool.
var constantLikeCallee = regexp.MustCompile(
	`^(errors\.New|flag\.(Bool|Int|Int64|Uint|Uint64|Float64|String|Duration))$`)

// isConstantLike reports whether expr has the same value in every process, and the value has no
// methods that modify it.
func isConstantLike(expr ast.Expr) bool {
	switch expr := ast.Unparen(expr).(type) {
	case *ast.BasicLit:
		return true
	case *ast.Ident:
		return expr.Name == "true" || expr.Name == "false"
	case *ast.SelectorExpr:
		return types.ExprString(expr.X) == "time" // such as time.Second
	case *ast.BinaryExpr:
		return isConstantLike(expr.X) && isConstantLike(expr.Y)
	case *ast.CallExpr:
		for _, arg := range expr.Args {
			if !isConstantLike(arg) {
				return false
			}
		}
		return constantLikeCallee.MatchString(types.ExprString(expr.Fun))
	default:
		return false
	}
}

// modifiedNames returns the set of all identifiers that occur in the [modifiedExprs] of files.
func modifiedNames(files []*ast.File) map[string]bool {
	var exprs []ast.Expr
	for _, file := range files {
		for node := range ast.Preorder(file) {
			exprs = append(exprs, modifiedExprs(node)...)
		}
	}

	names := map[string]bool{}
	for _, expr := range exprs {
		for node := range ast.Preorder(expr) {
			if ident, ok := node.(*ast.Ident); ok {
				names[ident.Name] = true
			}
		}
	}
	return names
}

// modifiedExprs returns the expressions that node assigns to, or whose address it takes.
func modifiedExprs(node ast.Node) []ast.Expr {
	switch node := node.(type) {
	case *ast.AssignStmt:
		return node.Lhs
	case *ast.IncDecStmt:
		return []ast.Expr{node.X}
	case *ast.RangeStmt:
		if node.Tok != token.ASSIGN {
			return nil
		}
		if node.Value == nil {
			return []ast.Expr{node.Key}
		}
		return []ast.Expr{node.Key, node.Value}
	case *ast.UnaryExpr:
		if node.Op == token.AND {
			return []ast.Expr{node.X}
		}
	}
	return nil
}
