package instrument

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
)

// This file follows variables as far as syntax can: which are messages, maps or a function's own,
// and from which fields of state their values come.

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
func rootName(x ast.Expr) string {
	switch x := ast.Unparen(x).(type) {
	case *ast.SelectorExpr:
		return rootName(x.X)
	case *ast.IndexExpr:
		return rootName(x.X)
	case *ast.StarExpr:
		return rootName(x.X)
	case *ast.Ident:
		return x.Name
	}
	return ""
}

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

// The usual names of a request, a reply or a command, and of their types.
var (
	messageName = regexp.MustCompile(`Arg|Reply|Resp|Req|Msg|^(arg|reply|resp|req|msg|op$)`)
	messageType = regexp.MustCompile(`(Args?|Reply|Req(uest)?|Res(p|ponse|ult)|Msg|^Op)$`)
)

// inMessage reports whether x is a part of a request or a reply. locals are those of its function.
func (p *program) inMessage(x ast.Expr, locals map[string]ast.Expr) bool {
	name := rootName(x)
	kind := typeName(locals[name])
	return messageName.MatchString(name) || p.messages[kind] || messageType.MatchString(kind)
}

// definition returns the last assignment to a variable before a position in a function, if every
// way to that position leads through it. Otherwise it returns nil.
func definition(fn ast.Node, name string, before token.Pos) (last *ast.AssignStmt) {
	var blocks []ast.Node
	ast.PreorderStack(fn, nil, func(n ast.Node, stack []ast.Node) bool {
		s, ok := n.(*ast.AssignStmt)
		if ok && s.End() <= before && slices.ContainsFunc(s.Lhs,
			func(x ast.Expr) bool { return types.ExprString(x) == name }) {
			last, blocks = s, slices.Clone(stack)
		}
		return true
	})
	if last == nil || blocks[len(blocks)-1].End() < before {
		return nil
	}
	return last
}

// inputs has what a value is computed from.
type inputs struct {
	fields []string // of state
	calls  []string // the package's functions
}

// inputsOf follows the nodes of a function through its local variables, and through the functions
// that they call for a value.
func (fn function) inputsOf(locals map[string]ast.Expr, nodes ...ast.Node) (in inputs) {
	const deepest = 3
	fn.collect(&in, locals, nodes, deepest)
	return in
}

func (fn function) collect(in *inputs, locals map[string]ast.Expr, nodes []ast.Node, depth int) {
	add := func(list *[]string, name string) bool {
		known := slices.Contains(*list, name)
		if !known {
			*list = append(*list, name)
		}
		return !known
	}
	f, skipped := fn.file, map[ast.Node]bool{} // methods, and the structs that contain a field
	visit := func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.ExprStmt:
			return false // it locks or logs
		case *ast.CallExpr:
			skipped[n.Fun] = true
			for _, callee := range f.callees(n) {
				if !stopping.MatchString(callee.Name.Name) && add(&in.calls, callee.Name.Name) &&
					depth > 0 && !callee.effect().acts {
					callee.collect(in, declaredIn(callee.FuncDecl), []ast.Node{callee.Body},
						depth-1)
				}
			}
		case *ast.SelectorExpr:
			skipped[n.X], skipped[n.Sel] = true, true
			if !skipped[n] && f.packageOf(n.X) == "" && !f.inMessage(n, locals) {
				add(&in.fields, n.Sel.Name)
			}
		case *ast.Ident:
			if skipped[n] || depth == 0 || locals[n.Name] == nil {
				break
			}
			if s := definition(fn.Body, n.Name, n.Pos()); s != nil {
				fn.collect(in, locals, asNodes(s.Rhs), depth-1)
			}
		}
		return true
	}
	for _, root := range nodes {
		ast.Inspect(root, visit)
	}
}

func asNodes(list []ast.Expr) (nodes []ast.Node) {
	for _, x := range list {
		nodes = append(nodes, x)
	}
	return nodes
}

// mapsOf returns for the names of a package's types and fields whether they are always maps.
func mapsOf(files []*file) map[string]bool {
	maps := map[string]bool{}
	declare := func(name *ast.Ident, kind ast.Expr) {
		was, known := maps[name.Name]
		_, isMap := kind.(*ast.MapType)
		maps[name.Name] = isMap && (was || !known)
	}
	for _, f := range files {
		for n := range ast.Preorder(f.File) {
			switch n := n.(type) {
			case *ast.TypeSpec:
				declare(n.Name, n.Type)
			case *ast.StructType:
				for _, field := range n.Fields.List {
					for _, name := range field.Names {
						declare(name, field.Type)
					}
				}
			}
		}
	}
	return maps
}

// isMap reports whether a variable or a field is known to be a map.
func (f *file) isMap(x ast.Expr) bool {
	if id, ok := x.(*ast.Ident); ok && f.locals[id.Name] != nil {
		x = f.locals[id.Name]
	}
	switch y := x.(type) {
	case *ast.CompositeLit:
		x = y.Type
	case *ast.CallExpr:
		if callees := f.callees(y); len(callees) == 1 && callees[0].Type.Results.NumFields() == 1 {
			x = callees[0].Type.Results.List[0].Type
		} else if lastName(y.Fun) == "make" && len(y.Args) > 0 {
			x = y.Args[0]
		}
	}
	_, isMap := x.(*ast.MapType)
	return isMap || f.maps[lastName(x)]
}

// sorting matches the calls that leave a slice of keys in the same order, whatever it was before.
var sorting = regexp.MustCompile(`^(sort\.(Ints|Strings)|slices\.Sort)$`)

// dependsOnOrder reports whether the result of a loop may depend on the order of its rounds: it
// leaves early, or keeps a value of one round in an outer variable that is not sorted afterwards.
func (f *file) dependsOnOrder(loop *ast.RangeStmt) bool {
	inner, sorted := declaredIn(loop), map[string]bool{}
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
