package edit

import (
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"slices"
)

// Parse parses a user's file, as [parser.ParseFile] does. It also accepts the generic methods of
// Go 1.27, which an older parser refuses although it reads the rest. The compiler judges them.
func Parse(fset *token.FileSet, name string, text any) (*ast.File, error) {
	file, err := parser.ParseFile(fset, name, text, parser.SkipObjectResolution|parser.AllErrors)
	if list, ok := err.(scanner.ErrorList); ok {
		list = slices.DeleteFunc(list,
			func(e *scanner.Error) bool { return e.Msg == "method must have no type parameters" })
		list.RemoveMultiples()
		err = list.Err()
	}
	return file, err
}
