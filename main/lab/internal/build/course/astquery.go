package course

import (
	"go/ast"
	"go/token"
	"iter"
	"slices"
)

// funcDecls returns an iterator over the functions and methods that files declare.
func funcDecls(files ...*ast.File) iter.Seq[*ast.FuncDecl] {
	return func(yield func(*ast.FuncDecl) bool) {
		for _, file := range files {
			for _, decl := range file.Decls {
				if f, ok := decl.(*ast.FuncDecl); ok && !yield(f) {
					return
				}
			}
		}
	}
}

// funcBodies returns an iterator over the bodies of all functions, methods and function literals
// in file.
func funcBodies(file *ast.File) iter.Seq[*ast.BlockStmt] {
	return func(yield func(*ast.BlockStmt) bool) {
		for node := range ast.Preorder(file) {
			var body *ast.BlockStmt
			switch fn := node.(type) {
			case *ast.FuncDecl:
				body = fn.Body
			case *ast.FuncLit:
				body = fn.Body
			}
			if body != nil && !yield(body) {
				return
			}
		}
	}
}

// genDecls returns the package-level declarations in files that begin with the given keyword, such
// as [token.VAR].
func genDecls(files []*ast.File, keyword token.Token) []*ast.GenDecl {
	var decls []*ast.GenDecl
	for _, file := range files {
		for _, decl := range file.Decls {
			if decl, ok := decl.(*ast.GenDecl); ok && decl.Tok == keyword {
				decls = append(decls, decl)
			}
		}
	}
	return decls
}

// valueSpecs returns the package-level variables or constants in files, depending on whether
// keyword is [token.VAR] or [token.CONST].
func valueSpecs(files []*ast.File, keyword token.Token) []*ast.ValueSpec {
	var specs []*ast.ValueSpec
	for _, decl := range genDecls(files, keyword) {
		for _, spec := range decl.Specs {
			specs = append(specs, spec.(*ast.ValueSpec))
		}
	}
	return specs
}

// typeSpecs returns the package-level types in files.
func typeSpecs(files []*ast.File) []*ast.TypeSpec {
	var specs []*ast.TypeSpec
	for _, decl := range genDecls(files, token.TYPE) {
		for _, spec := range decl.Specs {
			specs = append(specs, spec.(*ast.TypeSpec))
		}
	}
	return specs
}

// declaredNames returns the set of package-level names that files declare. It includes methods in
// the form "Type.Method".
func declaredNames(files []*ast.File) map[string]bool {
	names := map[string]bool{}
	for fn := range funcDecls(files...) {
		names[qualifiedName(fn)] = true
	}
	for _, spec := range typeSpecs(files) {
		names[spec.Name.Name] = true
	}
	for _, spec := range append(valueSpecs(files, token.CONST), valueSpecs(files, token.VAR)...) {
		for _, ident := range spec.Names {
			names[ident.Name] = true
		}
	}
	return names
}

// declaresFunc reports whether files declare a function or method with the given [qualifiedName].
func declaresFunc(files []*ast.File, name string) bool {
	for fn := range funcDecls(files...) {
		if qualifiedName(fn) == name {
			return true
		}
	}
	return false
}

// qualifiedName returns "Type.Method" for a method, and the plain name for a function.
func qualifiedName(fn *ast.FuncDecl) string {
	if fn.Recv.NumFields() == 0 {
		return fn.Name.Name
	}
	return receiverTypeName(fn) + "." + fn.Name.Name
}

// receiverTypeName returns "T" for a method of T or *T. It returns "" for a function, and for a
// method of a generic type.
func receiverTypeName(fn *ast.FuncDecl) string {
	if fn.Recv.NumFields() == 0 {
		return ""
	}
	typ := fn.Recv.List[0].Type
	if pointer, ok := typ.(*ast.StarExpr); ok {
		typ = pointer.X
	}
	if ident, ok := typ.(*ast.Ident); ok {
		return ident.Name
	}
	return ""
}

// receiverName returns the name of a method's receiver, or "" if the receiver is unnamed.
func receiverName(method *ast.FuncDecl) string {
	names := method.Recv.List[0].Names
	if len(names) == 0 {
		return ""
	}
	return names[0].Name
}

// calleeName returns "f" for the calls f() and x.f(), and "" for any other form of call.
func calleeName(call *ast.CallExpr) string {
	switch callee := call.Fun.(type) {
	case *ast.Ident:
		return callee.Name
	case *ast.SelectorExpr:
		return callee.Sel.Name
	default:
		return ""
	}
}

// splitSelector splits an expression such as os.Exit into "os" and "Exit". For a node of any
// other form, ok is false.
func splitSelector(node ast.Node) (qualifier, name string, ok bool) {
	selector, ok := node.(*ast.SelectorExpr)
	if !ok {
		return "", "", false
	}
	ident, ok := selector.X.(*ast.Ident)
	if !ok {
		return "", "", false
	}
	return ident.Name, selector.Sel.Name, true
}

// hasNode reports whether root or any of its descendants satisfies match.
func hasNode(root ast.Node, match func(ast.Node) bool) bool {
	for n := range ast.Preorder(root) {
		if match(n) {
			return true
		}
	}
	return false
}

// anyFileHasNode reports whether a node in any of the files satisfies match.
func anyFileHasNode(files []*ast.File, match func(ast.Node) bool) bool {
	return slices.ContainsFunc(files, func(file *ast.File) bool { return hasNode(file, match) })
}

// hasIdent reports whether an identifier with the given name occurs in root.
func hasIdent(root ast.Node, name string) bool {
	return hasNode(root, func(node ast.Node) bool {
		ident, ok := node.(*ast.Ident)
		return ok && ident.Name == name
	})
}

// anyFileHasIdent reports whether an identifier with the given name occurs in any of the files.
func anyFileHasIdent(files []*ast.File, name string) bool {
	return slices.ContainsFunc(files, func(file *ast.File) bool { return hasIdent(file, name) })
}
