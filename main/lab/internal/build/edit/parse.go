package edit

import (
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"slices"
)

// Parse parses a user's Go file. Its parameters are those of [parser.ParseFile].
//
// The file may be written for a newer Go release than this program was built with. A parser older
// than Go 1.27 reports generic methods as errors, but still builds a usable syntax tree. Parse
// drops these errors and leaves the decision to the user's compiler.
func Parse(fset *token.FileSet, filename string, src any) (*ast.File, error) {
	const mode = parser.SkipObjectResolution | parser.AllErrors
	file, err := parser.ParseFile(fset, filename, src, mode)
	syntaxErrors, ok := err.(scanner.ErrorList)
	if !ok {
		return file, err
	}

	syntaxErrors = slices.DeleteFunc(syntaxErrors, isGenericMethodError)
	syntaxErrors.RemoveMultiples()
	return file, syntaxErrors.Err()
}

func isGenericMethodError(err *scanner.Error) bool {
	return err.Msg == "method must have no type parameters"
}
