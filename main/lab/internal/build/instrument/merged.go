package instrument

import (
	"go/ast"
	"go/types"
	"strings"
)

// mergedBodies returns the bodies that patch.Merge has given a function, and its own.
func mergedBodies(f *ast.FuncDecl) (bodies []*ast.BlockStmt) {
	own := *f.Body
	for len(own.List) > 0 {
		choice, ok := own.List[0].(*ast.IfStmt)
		if !ok || !strings.HasPrefix(types.ExprString(choice.Cond), "labPatch == ") {
			break
		}
		bodies = append(bodies, choice.Body)
		own.List = own.List[1:]
	}
	return append(bodies, &own)
}
