package patch

import (
	"fmt"
	"go/ast"
	"go/token"
	"maps"
	"slices"
)

// nested returns the body's text so that it means the same in an inner block of its function,
// beside other bodies. Its labels get the number n. And "x, err := f()" still sets a result err,
// which in an inner block it would shadow.
func (b body) nested(text string, n int) string {
	inserted := map[token.Pos]string{}
	for node := range ast.Preorder(b.decl.Body) {
		var label *ast.Ident
		switch s := node.(type) {
		case *ast.LabeledStmt:
			label = s.Label
		case *ast.BranchStmt:
			label = s.Label
		}
		if label != nil {
			inserted[label.End()] = fmt.Sprint("_patch", n)
		}
	}
	results := map[string]bool{}
	if list := b.decl.Type.Results; list != nil {
		for _, field := range list.List {
			for _, name := range field.Names {
				results[name.Name] = name.Name != "_"
			}
		}
	}
	for _, s := range b.decl.Body.List {
		if a, ok := s.(*ast.AssignStmt); ok && a.Tok == token.DEFINE {
			for _, x := range a.Lhs {
				if id, ok := x.(*ast.Ident); ok && results[id.Name] {
					inserted[id.End()] = "_patch"
					inserted[a.End()] += fmt.Sprintf("; %s = %[1]s_patch", id.Name)
				}
			}
		}
	}
	for _, pos := range slices.Backward(slices.Sorted(maps.Keys(inserted))) {
		at := int(pos - b.decl.Body.Lbrace - 1)
		text = text[:at] + inserted[pos] + text[at:]
	}
	return text
}
