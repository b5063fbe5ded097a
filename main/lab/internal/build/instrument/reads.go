package instrument

import "go/ast"

// maxReadDepth is the number of nested calls through which readsOf looks.
const maxReadDepth = 3

// readsOf returns the variables that expressions read. That includes the state which is read by
// called functions without side effects, so rf.lastIndex() reads rf.log. An expression may be nil.
func (f *file) readsOf(exprs ...ast.Expr) varSet {
	var reads varSet
	for _, x := range exprs {
		if x != nil {
			f.addReads(&reads, x, 0)
		}
	}
	return reads
}

// addReads adds the variables that root reads. depth is the number of calls that led to root. The
// local variables of a callee are omitted.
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
			if !onlyFieldIsRead[n] && f.stateOf(n, false) != nil {
				for _, field := range nestedFields(f.typeOf(n)) {
					reads.add(f.stateKey(field))
				}
			}
		case *ast.Ident, *ast.SelectorExpr:
			x := n.(ast.Expr)
			if field := f.stateOf(x, f.isReference(x)); field != nil {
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

// addCalleeReads adds the state that a call's function reads, unless that function has side effects
// or only asks whether the server was killed.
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
