package course

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
)

// variableSpecs returns the declarations of package-level variables in some files.
func variableSpecs(files []*ast.File) (specs []*ast.ValueSpec) {
	for _, file := range files {
		for _, decl := range file.Decls {
			if d, ok := decl.(*ast.GenDecl); ok && d.Tok == token.VAR {
				for _, spec := range d.Specs {
					specs = append(specs, spec.(*ast.ValueSpec))
				}
			}
		}
	}
	return specs
}

// variablesIn returns the names of the package-level variables in some files.
func variablesIn(files []*ast.File) (names []string) {
	for _, spec := range variableSpecs(files) {
		for _, id := range spec.Names {
			if id.Name != "_" {
				names = append(names, id.Name)
			}
		}
	}
	return names
}

// plainCall matches the functions whose result is as constant as their arguments.
var plainCall = regexp.MustCompile(
	`^(errors\.New|flag\.(Bool|Int|Int64|Uint|Uint64|Float64|String|Duration))$`)

// isPlain reports whether an initializer gives every process the same value, and one without
// methods that change it.
func isPlain(x ast.Expr) bool {
	switch x := ast.Unparen(x).(type) {
	case *ast.BasicLit:
		return true
	case *ast.Ident:
		return x.Name == "true" || x.Name == "false"
	case *ast.SelectorExpr: // a unit, such as time.Second
		return types.ExprString(x.X) == "time"
	case *ast.BinaryExpr:
		return isPlain(x.X) && isPlain(x.Y)
	case *ast.CallExpr:
		varies := func(arg ast.Expr) bool { return !isPlain(arg) }
		return plainCall.MatchString(types.ExprString(x.Fun)) &&
			!slices.ContainsFunc(x.Args, varies)
	}
	return false
}

// constantIn returns a function that reports whether a variable surely keeps its first value, as a
// switch for debugging does. It goes by names, so a namesake that changes counts, too.
func constantIn(files []*ast.File) func(name string) bool {
	changes := map[string]bool{}
	for _, spec := range variableSpecs(files) {
		for i, id := range spec.Names {
			plain := spec.Type == nil && i < len(spec.Values) && isPlain(spec.Values[i])
			changes[id.Name] = changes[id.Name] || !plain
		}
	}
	for _, file := range files {
		for n := range ast.Preorder(file) {
			for _, target := range targetsOf(n) {
				for part := range ast.Preorder(target) {
					if id, ok := part.(*ast.Ident); ok {
						changes[id.Name] = true
					}
				}
			}
		}
	}
	return func(name string) bool { return !changes[name] }
}

// targetsOf returns what a node assigns to, or takes the address of.
func targetsOf(n ast.Node) []ast.Expr {
	switch n := n.(type) {
	case *ast.AssignStmt:
		return n.Lhs
	case *ast.IncDecStmt:
		return []ast.Expr{n.X}
	case *ast.RangeStmt:
		if n.Tok == token.ASSIGN {
			return []ast.Expr{n.Key, cmp.Or(n.Value, n.Key)}
		}
	case *ast.UnaryExpr:
		if n.Op == token.AND {
			return []ast.Expr{n.X}
		}
	}
	return nil
}
