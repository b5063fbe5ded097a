package instrument

import "go/ast"

// maxReadDepth is the maximum depth of nested calls that readsOf follows.
const maxReadDepth = 3

// readsOf returns the variables that exprs read, and ignores nil expressions. It follows calls to
// functions without side effects, so the result for rf.lastIndex() includes rf.log.
func (f *file) readsOf(exprs ...ast.Expr) varSet {
	var reads varSet
	for _, x := range exprs {
		if x != nil {
			f.addReads(&reads, x, 0)
		}
	}
	return reads
}

// addReads adds to reads the local variables and the server state (fields and package-level
// variables) that root reads. depth is the number of calls that led to root. The local variables
// of a callee are omitted.
func (f *file) addReads(reads *varSet, root ast.Node, depth int) {
	isCallee := map[ast.Node]bool{}
	onlyFieldIsRead := map[ast.Node]bool{} // holds the x of x.field, but not of x.method()
	ast.Inspect(root, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.ExprStmt: // in code without side effects, such a statement only locks or logs
			return false
		case *ast.CallExpr:
			isCallee[n.Fun] = true
			f.addCalleeReads(reads, n, depth)
		case *ast.IndexExpr: // copying an element that is a struct reads all its fields
			if !onlyFieldIsRead[n] && f.enclosingStateVar(n, false) != nil {
				for _, field := range nestedFields(f.typeOf(n)) {
					reads.add(f.stateKey(field))
				}
			}
		case *ast.Ident, *ast.SelectorExpr:
			x := n.(ast.Expr)
			if field := f.enclosingStateVar(x, f.isReference(x)); field != nil {
				reads.add(f.stateKey(field))
			}
			onlyFieldIsRead[baseOf(x)] = !isCallee[x]
			if depth == 0 && !isCallee[x] && !onlyFieldIsRead[x] {
				reads.add(f.localKey(x))
			}
		}
		return true
	})
}

// addCalleeReads adds to reads the server state that the called function reads. It skips functions
// with side effects, and functions such as killed.
func (f *file) addCalleeReads(reads *varSet, call *ast.CallExpr, depth int) {
	if depth >= maxReadDepth {
		return
	}
	for _, fn := range f.possibleCallees(call) {
		if !fn.effect().hasSideEffect && !killNames.MatchString(fn.Name.Name) {
			fn.file.addReads(reads, fn.Body, depth+1)
		}
	}
}
