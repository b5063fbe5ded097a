package course

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"
)

// This file estimates from syntax alone whether a student's code has side effects. When in doubt,
// it assumes that the code does.

// readOnlyCallee matches the functions that don't change a server's state.
var readOnlyCallee = regexp.MustCompile(strings.Join([]string{
	`^(len|cap|int|int64|min|max|panic)$`,     // built-in functions and conversions
	`^(fmt|log|slog|time)\.`,                  // output and clocks
	`^atomic\.Load|\.(R?Lock|R?Unlock|Load)$`, // atomic reads and locks
	`(?i:((print|debug)\w*|logf)$)`,           // debugging helpers, such as DPrintf
}, "|"))

func isReadOnlyCall(call *ast.CallExpr) bool {
	return readOnlyCallee.MatchString(types.ExprString(call.Fun))
}

// anyHasSideEffect reports whether any of funcs may change something other than its local
// variables, either directly or through the functions that it calls.
func (index *declIndex) anyHasSideEffect(funcs []*ast.FuncDecl) bool {
	return index.searchSideEffect(funcs, map[*ast.FuncDecl]bool{})
}

// searchSideEffect implements anyHasSideEffect as a depth-first search of the call graph.
func (index *declIndex) searchSideEffect(funcs []*ast.FuncDecl,
	visited map[*ast.FuncDecl]bool) bool {
	for _, fn := range funcs {
		if fn.Body == nil {
			return true // implemented outside Go
		}
		if visited[fn] {
			continue
		}
		visited[fn] = true

		for node := range ast.Preorder(fn.Body) {
			if index.isSideEffect(node, visited) {
				return true
			}
		}
	}
	return false
}

// isSideEffect reports whether node is a channel send, a call that may have side effects, or an
// assignment to anything but a local variable.
func (index *declIndex) isSideEffect(node ast.Node, visited map[*ast.FuncDecl]bool) bool {
	switch node := node.(type) {
	case *ast.SendStmt:
		return true
	case *ast.CallExpr:
		// The body of a function literal is searched as part of the enclosing function.
		if _, isLiteral := node.Fun.(*ast.FuncLit); isLiteral || isReadOnlyCall(node) {
			return false
		}
		callees, isKnown := index.funcs[calleeName(node)]
		return !isKnown || index.searchSideEffect(callees, visited)
	default:
		return slices.ContainsFunc(assignmentTargets(node), func(target ast.Expr) bool {
			ident, isIdent := target.(*ast.Ident)
			return !isIdent || index.globals[ident.Name]
		})
	}
}

// writesToPersister reports whether any of the student's code, apart from the Persister's own
// methods, may write to a Persister, the course's in-memory disk.
func (index *declIndex) writesToPersister() bool {
	for _, file := range index.studentFiles {
		for _, decl := range file.Decls {
			if fn, ok := decl.(*ast.FuncDecl); ok && isPersisterMethod(fn) {
				continue
			}
			if hasNode(decl, index.isPersisterWrite) {
				return true
			}
		}
	}
	return false
}

// isPersisterWrite reports whether node refers to a method that writes to a Persister, or assigns
// to a Persister's field.
func (index *declIndex) isPersisterWrite(node ast.Node) bool {
	if selector, ok := node.(*ast.SelectorExpr); ok {
		name := selector.Sel.Name
		return strings.HasPrefix(name, "Save") ||
			slices.ContainsFunc(index.funcs[name], index.isPersisterSetter)
	}
	return slices.ContainsFunc(assignmentTargets(node), func(target ast.Expr) bool {
		// Accept rf.persister.snapshot, but not rf.snapshot, which only has the same field name.
		isNested := strings.Count(types.ExprString(target), ".") > 1
		return isNested && index.isPersisterField(target)
	})
}

// isPersisterSetter reports whether fn is a method of Persister that assigns to one of its fields.
// Copy does not count, because it assigns only to a new Persister.
func (index *declIndex) isPersisterSetter(fn *ast.FuncDecl) bool {
	if !isPersisterMethod(fn) || fn.Name.Name == "Copy" || fn.Body == nil {
		return false
	}
	return hasNode(fn.Body, func(node ast.Node) bool {
		return slices.ContainsFunc(assignmentTargets(node), index.isPersisterField)
	})
}

// isPersisterField reports whether expr has the form x.f, where Persister has a field named f.
func (index *declIndex) isPersisterField(expr ast.Expr) bool {
	selector, ok := expr.(*ast.SelectorExpr)
	return ok && index.persisterFields[selector.Sel.Name]
}

// assignmentTargets returns the expressions that node assigns to, increments or decrements. It
// ignores short variable declarations.
func assignmentTargets(node ast.Node) []ast.Expr {
	switch stmt := node.(type) {
	case *ast.AssignStmt:
		if stmt.Tok != token.DEFINE {
			return stmt.Lhs
		}
	case *ast.IncDecStmt:
		return []ast.Expr{stmt.X}
	}
	return nil
}
