package keys

import (
	"go/ast"
	"go/token"
	"slices"
	"strconv"
)

// This file resolves expressions to the symbols, functions and strings that they may denote. It
// has no type information, so where a name is ambiguous, it returns all candidates.

// assigns reports whether the declaration gives a value to a variable or constant with this name.
func (d *declaration) assigns(name string) bool { return d.assignments[name] != nil }

// resolve returns the package-level symbol for an expression such as Name, pkg.Name or *pkg.Name.
// For any other expression, including nil, it returns the zero symbol.
func (d *declaration) resolve(expr ast.Expr) symbol {
	switch expr := expr.(type) {
	case *ast.StarExpr:
		return d.resolve(expr.X)
	case *ast.Ident:
		return symbol{dir: d.dir, name: expr.Name}
	case *ast.SelectorExpr:
		pkg, ok := expr.X.(*ast.Ident)
		if ok && d.imports[pkg.Name] != "" && !d.assigns(pkg.Name) {
			return symbol{dir: d.imports[pkg.Name], name: expr.Sel.Name}
		}
	}
	return symbol{}
}

// findStringParam returns the string parameter that ident refers to, searching the enclosing
// functions from the innermost outwards.
func (d *declaration) findStringParam(ident *ast.Ident) (param, bool) {
	for _, fn := range slices.Backward(d.functions) {
		position := slices.Index(fn.stringParams, ident.Name)
		encloses := fn.body != nil && fn.body.Pos() <= ident.Pos() && ident.Pos() < fn.body.End()
		if position >= 0 && encloses {
			return param{function: fn, position: position}, true
		}
	}
	return param{}, false
}

// callees returns the functions that may run when expr is called within decl.
func (idx *index) callees(decl *declaration, expr ast.Expr) []*function {
	switch expr := expr.(type) {
	case *ast.Ident:
		return idx.identCallees(decl, expr)
	case *ast.SelectorExpr:
		return idx.selectorCallees(decl, expr)
	case *ast.IndexExpr: // an instance of a generic function
		return idx.callees(decl, expr.X)
	case *ast.CallExpr:
		return idx.returnedCallees(decl, expr)
	}
	return nil
}

// identCallees returns the possible targets of a call f(...), where f is a parameter, a local
// variable, or a function of the package.
func (idx *index) identCallees(decl *declaration, ident *ast.Ident) []*function {
	if typ, isParam := decl.paramTypes[ident.Name]; isParam {
		if signature, ok := typ.(*ast.FuncType); ok {
			return []*function{newFunction(signature, nil)}
		}
		return idx.functions[decl.resolve(typ)]
	}

	var candidates []*function
	for _, assigned := range decl.assignments[ident.Name] {
		switch assigned.value.(type) {
		case *ast.SelectorExpr, *ast.CallExpr:
			candidates = append(candidates, idx.callees(decl, assigned.value)...)
		}
	}
	for _, closure := range decl.functions {
		if closure.variable == ident.Name {
			candidates = append(candidates, closure)
		}
	}
	return append(candidates, idx.functions[decl.resolve(ident)]...)
}

// selectorCallees returns the possible targets of a call x.f(...). Unless x is a package, it looks
// for a method or field f in the package of x's type, then in the current package, and finally
// among all exported methods.
func (idx *index) selectorCallees(decl *declaration, selector *ast.SelectorExpr) []*function {
	if imported := decl.resolve(selector); imported != (symbol{}) {
		return idx.functions[imported]
	}

	name := selector.Sel.Name
	receiver := idx.receiverType(decl, selector.X)
	if receiver.dir == testingT.dir {
		return nil // unlike sim.World.Errorf, testing.T.Errorf does not translate its format
	}
	if methods := idx.functions[memberOf(receiver.dir, name)]; methods != nil {
		return methods
	}

	localMember := memberOf(decl.dir, name)
	candidates := slices.Clone(idx.functions[localMember])
	for _, typ := range idx.memberTypes[localMember] {
		candidates = append(candidates, idx.functions[typ]...)
	}
	if len(candidates) > 0 {
		return candidates
	}
	return idx.exportedMethods[name]
}

// returnedCallees returns the possible targets of a call x.f()(...), where x.f returns a value of
// a named function type.
func (idx *index) returnedCallees(decl *declaration, call *ast.CallExpr) []*function {
	selector, ok := call.Fun.(*ast.SelectorExpr)
	if !ok {
		return nil
	}
	var candidates []*function
	for _, method := range idx.selectorCallees(decl, selector) {
		candidates = append(candidates, idx.functions[method.resultType]...)
	}
	return candidates
}

// testingT is the type testing.T.
var testingT = symbol{dir: "testing", name: "T"}

// receiverType returns the named type of expr if expr is a parameter, or a field of type
// *testing.T. Otherwise it returns the zero symbol.
func (idx *index) receiverType(decl *declaration, expr ast.Expr) symbol {
	switch expr := expr.(type) {
	case *ast.Ident:
		if !decl.assigns(expr.Name) {
			return decl.resolve(decl.paramTypes[expr.Name])
		}
	case *ast.SelectorExpr:
		if slices.Contains(idx.memberTypes[memberOf(decl.dir, expr.Sel.Name)], testingT) {
			return testingT
		}
	}
	return symbol{}
}

// maxDepth limits the recursion of stringValues for a variable that depends on itself, as in s =
// s+x.
const maxDepth = 20

// stringValues returns the constant strings that expr may evaluate to, and whether it can have no
// other value. depth is 0 except in recursive calls.
func (idx *index) stringValues(
	decl *declaration, expr ast.Expr, depth int,
) (texts []string, isConstant bool) {
	var assignments []assignment
	switch expr := ast.Unparen(expr).(type) {
	case *ast.BasicLit:
		if expr.Kind == token.STRING {
			return []string{unquote(expr)}, true
		}
	case *ast.BinaryExpr:
		return idx.concatenations(decl, expr, depth+1)
	case *ast.Ident:
		assignments = decl.assignments[expr.Name]
		if assignments == nil {
			assignments = idx.globals[decl.resolve(expr)]
		}
	case *ast.SelectorExpr:
		assignments = idx.globals[decl.resolve(expr)]
	}
	if assignments == nil || depth > maxDepth {
		return nil, false
	}

	isConstant = true
	for _, assigned := range assignments {
		values, ok := idx.stringValues(assigned.decl, assigned.value, depth+1)
		texts = append(texts, values...)
		isConstant = isConstant && ok
	}
	return texts, isConstant
}

// concatenations is stringValues for x + y. It combines every value of x with every value of y.
func (idx *index) concatenations(
	decl *declaration, sum *ast.BinaryExpr, depth int,
) (texts []string, isConstant bool) {
	prefixes, leftIsConstant := idx.stringValues(decl, sum.X, depth+1)
	suffixes, rightIsConstant := idx.stringValues(decl, sum.Y, depth+1)
	for _, prefix := range prefixes {
		for _, suffix := range suffixes {
			texts = append(texts, prefix+suffix)
		}
	}
	return texts, leftIsConstant && rightIsConstant
}

// unquote returns the value of a string literal.
func unquote(literal *ast.BasicLit) string {
	text, _ := strconv.Unquote(literal.Value) // The parser has validated the literal.
	return text
}
