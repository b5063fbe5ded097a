package instrument

import "go/ast"

// fillEmptyLoops inserts a call to runtime.Gosched into each empty "for {}". The compiler
// attributes an empty loop to a different source line, so the report for a test that hangs in the
// loop would otherwise quote the wrong line.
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
