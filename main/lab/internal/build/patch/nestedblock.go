package patch

import (
	"fmt"
	"go/ast"
	"go/token"
	"maps"
	"slices"
)

// asNestedBlock rewrites a function body so that it keeps its meaning when [Merge] moves it into
// an if statement, ahead of the other versions of the same body.
func (b funcBody) asNestedBlock(patchNumber int) string {
	insertions := map[token.Pos]string{}

	// Labels have function scope, so each version of the body needs its own.
	for _, label := range labelIdents(b.decl.Body) {
		insertions[label.End()] = fmt.Sprint("_patch", patchNumber)
	}

	// At the top level of a body, "x, err := f()" assigns to the named result err. In a nested
	// block it would shadow err, so it becomes "x, err_patch := f(); err = err_patch".
	for _, stmt := range b.decl.Body.List {
		assign, ok := stmt.(*ast.AssignStmt)
		if !ok || assign.Tok != token.DEFINE {
			continue
		}
		for _, lhs := range assign.Lhs {
			if ident, ok := lhs.(*ast.Ident); ok && isNamedResult(b.decl, ident.Name) {
				insertions[ident.End()] = "_patch"
				insertions[assign.End()] += fmt.Sprintf("; %s = %[1]s_patch", ident.Name)
			}
		}
	}

	// Insert from back to front, so that the remaining offsets stay valid.
	text := b.text
	textStart := b.decl.Body.Lbrace + 1
	for _, pos := range slices.Backward(slices.Sorted(maps.Keys(insertions))) {
		offset := pos - textStart
		text = text[:offset] + insertions[pos] + text[offset:]
	}

	// A function without results must not fall through into the next version of its body.
	if b.decl.Type.Results == nil {
		text += "\nreturn\n"
	}
	return text
}

// labelIdents returns every definition and use of a label in body.
func labelIdents(body *ast.BlockStmt) []*ast.Ident {
	var labels []*ast.Ident
	for node := range ast.Preorder(body) {
		switch stmt := node.(type) {
		case *ast.LabeledStmt:
			labels = append(labels, stmt.Label)
		case *ast.BranchStmt:
			if stmt.Label != nil {
				labels = append(labels, stmt.Label)
			}
		}
	}
	return labels
}

// isNamedResult reports whether fn has a result with the given name.
func isNamedResult(fn *ast.FuncDecl, name string) bool {
	if fn.Type.Results == nil || name == "_" {
		return false
	}
	for _, field := range fn.Type.Results.List {
		for _, ident := range field.Names {
			if ident.Name == name {
				return true
			}
		}
	}
	return false
}
