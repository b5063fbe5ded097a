package instrument

import (
	"go/ast"
	"go/types"
	"strings"
)

// mergedBodies returns the alternative bodies of a function, with the original body last. A mutant
// is a patch that injects a bug. To build many mutants into one binary, patch.Merge puts each
// mutant's body before the original one:
//
//	func f() {
//		if labPatch == 1 { ...the body in mutant 1... }
//		...the original body...
//	}
//
// For a function without mutants, the result is only its body.
func mergedBodies(fn *ast.FuncDecl) []*ast.BlockStmt {
	var bodies []*ast.BlockStmt
	original := *fn.Body
	for len(original.List) > 0 {
		mutant, ok := original.List[0].(*ast.IfStmt)
		if !ok || !strings.HasPrefix(types.ExprString(mutant.Cond), "labPatch == ") {
			break
		}
		bodies = append(bodies, mutant.Body)
		original.List = original.List[1:]
	}
	return append(bodies, &original)
}
