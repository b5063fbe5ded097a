package edit

import (
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
)

// Parse parses a user's Go file. Its parameters are those of [parser.ParseFile]. It returns what
// it has understood, however many errors there are, and reports one error for each line at most.
func Parse(fset *token.FileSet, filename string, src any) (*ast.File, error) {
	const mode = parser.SkipObjectResolution | parser.AllErrors
	file, err := parser.ParseFile(fset, filename, src, mode)
	syntaxErrors, ok := err.(scanner.ErrorList)
	if !ok {
		return file, err
	}

	syntaxErrors.RemoveMultiples()
	return file, syntaxErrors.Err()
}
