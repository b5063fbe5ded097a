package instrument

import "go/ast"

// fillEmptyLoops inserts a call into each "for {}". The compiler attributes a loop without code to
// some other line, so the report on a run that spins there would quote the wrong line.
func (f *file) fillEmptyLoops() {
	found := false
	for n := range ast.Preorder(f.File) {
		if loop, ok := n.(*ast.ForStmt); ok && loop.Cond == nil && len(loop.Body.List) == 0 {
			f.insert(loop.Body.Lbrace+1, "labruntime.Gosched()")
			found = true
		}
	}
	if found {
		f.addImport("labruntime", "runtime")
	}
}
