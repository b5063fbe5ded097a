package instrument

import "go/ast"

// emptyLoops gives each for {} a call. The compiler attributes a loop without code to some other
// line, and the report of a run that spins would name that.
func (f *file) emptyLoops() {
	before := len(f.edits)
	for n := range ast.Preorder(f.File) {
		if loop, ok := n.(*ast.ForStmt); ok && loop.Cond == nil && len(loop.Body.List) == 0 {
			f.insert(loop.Body.Lbrace+1, "labruntime.Gosched()")
		}
	}
	if len(f.edits) > before {
		f.insert(f.Name.End(), `; import labruntime "runtime"`)
	}
}
