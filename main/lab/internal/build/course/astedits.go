package course

import (
	"fmt"
	"go/ast"
	"go/token"

	"6.824/main/lab/internal/build/edit"
)

// addImport returns an edit that imports importPath into file under the given name. The import
// goes on the line of the package clause, so that no line number changes.
func addImport(file *ast.File, name, importPath string) edit.Edit {
	return edit.Insert(file.Name.End(), fmt.Sprintf("; import %s %q", name, importPath))
}

// replaceNode returns an edit that replaces the source of node with text.
func replaceNode(node ast.Node, text string) edit.Edit {
	return replaceRange(node.Pos(), node.End(), text)
}

// replaceRange returns an edit that replaces the source in the range [start, end) with text.
func replaceRange(start, end token.Pos, text string) edit.Edit {
	return edit.Replace(start, int(end-start), text)
}
