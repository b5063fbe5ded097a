package instrument

import (
	"go/ast"
	"go/token"
	"go/types"
	"iter"
	"regexp"
	"slices"
)

// This file takes statements and expressions apart.

// declaredIn returns the variables and constants that a node declares, each with its first value,
// or else its type, or else its own name. It ignores scopes.
func declaredIn(root ast.Node) map[string]ast.Expr {
	declared := map[string]ast.Expr{}
	declare := func(x, as ast.Expr) {
		if id, ok := x.(*ast.Ident); ok && declared[id.Name] == nil {
			declared[id.Name] = as
		}
	}
	for n := range ast.Preorder(root) {
		switch n := n.(type) {
		case *ast.Field:
			for _, name := range n.Names {
				declare(name, n.Type)
			}
		case *ast.ValueSpec:
			for i, name := range n.Names {
				if len(n.Values) > 0 {
					declare(name, n.Values[min(i, len(n.Values)-1)])
				} else if _, pointer := n.Type.(*ast.StarExpr); pointer || n.Type == nil {
					declare(name, name)
				} else {
					declare(name, &ast.CompositeLit{Type: n.Type}) // the zero value
				}
			}
		case *ast.AssignStmt:
			for i, x := range n.Lhs {
				if n.Tok == token.DEFINE {
					declare(x, n.Rhs[min(i, len(n.Rhs)-1)])
				}
			}
		case *ast.RangeStmt:
			if n.Tok == token.DEFINE {
				declare(n.Key, n.Key)
				declare(n.Value, n.Value)
			}
		}
	}
	return declared
}

// packageOf is [file.imported], but knows that a variable such as log may hide a package.
func (f *file) packageOf(x ast.Expr) string {
	path := f.imported(x)
	if path != "" && slices.ContainsFunc(f.Decls, func(d ast.Decl) bool {
		return d.Pos() <= x.Pos() && x.Pos() < d.End() && declaredIn(d)[rootName(x)] != nil
	}) {
		return ""
	}
	return path
}

// isFresh reports whether a variable's first value shares no memory with the server's state.
func isFresh(value ast.Expr) bool {
	switch x := value.(type) {
	case *ast.CompositeLit:
		return true
	case *ast.CallExpr:
		name := lastName(x.Fun)
		return name == "make" || name == "Clone"
	}
	return false
}

// targetsOf returns what a statement assigns to, or deletes from.
func targetsOf(n ast.Node) []ast.Expr {
	switch s := n.(type) {
	case *ast.AssignStmt:
		return s.Lhs
	case *ast.IncDecStmt:
		return []ast.Expr{s.X}
	case *ast.ExprStmt:
		if call, ok := s.X.(*ast.CallExpr); ok && len(call.Args) > 0 &&
			types.ExprString(call.Fun) == "delete" {
			return []ast.Expr{&ast.IndexExpr{X: call.Args[0]}}
		}
	}
	return nil
}

// rootName returns the variable of which x is a part, "" if there is none.
func rootName(x ast.Expr) string { return lastName(root(x)) }

// fieldName returns the name of the field or method that x selects, or of which x is an element.
// It returns "" for any other expression.
func fieldName(x ast.Expr) string {
	switch x := ast.Unparen(x).(type) {
	case *ast.SelectorExpr:
		return x.Sel.Name
	case *ast.IndexExpr:
		return fieldName(x.X)
	}
	return ""
}

// typeName returns the name of a type, or of the type of a literal, without package and pointer.
func typeName(x ast.Expr) string {
	switch x := x.(type) {
	case *ast.StarExpr:
		return typeName(x.X)
	case *ast.UnaryExpr:
		return typeName(x.X)
	case *ast.CompositeLit:
		return typeName(x.Type)
	case *ast.CallExpr:
		if lastName(x.Fun) == "new" && len(x.Args) == 1 {
			return typeName(x.Args[0])
		}
	}
	return lastName(x)
}

// returnsOnly reports whether a function has one result, of the named type.
func returnsOnly(fn *ast.FuncDecl, name string) bool {
	r := fn.Type.Results
	return r.NumFields() == 1 && types.ExprString(r.List[0].Type) == name
}

// wholeOf returns the expression of which x is a field, an element, the target or the address. It
// returns nil if there is none.
func wholeOf(x ast.Expr) ast.Expr {
	switch x := x.(type) {
	case *ast.ParenExpr:
		return x.X
	case *ast.SelectorExpr:
		return x.X
	case *ast.IndexExpr:
		return x.X
	case *ast.SliceExpr:
		return x.X
	case *ast.StarExpr:
		return x.X
	case *ast.UnaryExpr:
		if x.Op == token.AND {
			return x.X
		}
	}
	return nil
}

// root applies [wholeOf] as often as it can.
func root(x ast.Expr) ast.Expr {
	for wholeOf(x) != nil {
		x = wholeOf(x)
	}
	return x
}

// partsOf yields the nodes that run at once when s does: not those of its blocks, of an else
// branch, or of a loop's later rounds. s may be nil.
func partsOf(s ast.Node) iter.Seq[ast.Node] {
	var parts []ast.Node
	loop, _ := s.(*ast.ForStmt)
	if s != nil {
		ast.Inspect(s, func(n ast.Node) bool {
			switch n.(type) {
			case nil, *ast.BlockStmt, *ast.FuncLit:
				return false
			}
			if _, isIf := n.(*ast.IfStmt); (isIf && n != s) || (loop != nil && n == loop.Post) {
				return false
			}
			parts = append(parts, n)
			return true
		})
	}
	return slices.Values(parts)
}

// callsIn returns the calls among [partsOf].
func callsIn(s ast.Node) (calls []*ast.CallExpr) {
	for n := range partsOf(s) {
		if call, ok := n.(*ast.CallExpr); ok {
			calls = append(calls, call)
		}
	}
	return calls
}

// sorting matches the calls that leave a slice of keys in the same order, whatever it was before.
var sorting = regexp.MustCompile(`^(sort\.(Ints|Strings)|slices\.Sort)$`)

// dependsOnOrder reports whether the result of a loop may depend on the order of its rounds: it
// leaves early, or keeps a value of one round in an outer variable that is not sorted afterwards.
func (f *file) dependsOnOrder(loop *ast.RangeStmt) bool {
	inner := declaredIn(loop)
	sorted := map[string]bool{}
	for n := range ast.Preorder(f.body) {
		if call, ok := n.(*ast.CallExpr); ok && n.Pos() > loop.End() && len(call.Args) == 1 &&
			sorting.MatchString(types.ExprString(call.Fun)) {
			sorted[rootName(call.Args[0])] = true
		}
	}
	ofRound := func(x ast.Expr) bool {
		for n := range ast.Preorder(x) {
			if id, ok := n.(*ast.Ident); ok && inner[id.Name] != nil {
				return true
			}
		}
		return false
	}
	for n := range ast.Preorder(loop.Body) {
		switch s := n.(type) {
		case *ast.ReturnStmt:
			if slices.ContainsFunc(s.Results, ofRound) {
				return true
			}
		case *ast.AssignStmt:
			x := s.Lhs[0]
			element, ok := x.(*ast.IndexExpr)
			perKey := ok && loop.Key != nil && rootName(element.Index) == rootName(loop.Key)
			if s.Tok == token.ASSIGN && !perKey && inner[rootName(x)] == nil &&
				!sorted[rootName(x)] && slices.ContainsFunc(s.Rhs, ofRound) {
				return true
			}
		}
	}
	return false
}
