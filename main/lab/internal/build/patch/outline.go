package patch

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
)

// An outline is a Go file, divided into its imports, its function bodies and everything else.
// [Merge] can combine versions of a file that differ only in imports and function bodies.
type outline struct {
	text         string // the complete source
	pkgName      string
	pkgClauseEnd int        // offset of the end of the package clause
	imports      []string   // the source text of each import spec
	bodies       []funcBody // the bodies of all functions, in source order
	skeleton     string     // the source without import declarations and function bodies
}

// A funcBody is the body of a function declaration.
type funcBody struct {
	decl     *ast.FuncDecl
	text     string         // the source between the braces
	offset   int            // offset of text in the file
	position token.Position // position of the opening brace, adjusted by any //line directive
}

// lineDirective returns a comment that makes the compiler report a copy of the body at the body's
// original lines. path is the file that contains the body.
func (b funcBody) lineDirective(path string) string {
	if b.position.Filename != "" {
		path = b.position.Filename // the file has a //line directive of its own
	}
	return fmt.Sprintf("/*line %s:%d*/", path, b.position.Line)
}

// parseOutline parses the source of a Go file.
func parseOutline(src string) (*outline, error) {
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, "", src, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	offset := func(pos token.Pos) int { return fset.Position(pos).Offset }

	result := &outline{text: src, pkgName: file.Name.Name, pkgClauseEnd: offset(file.Name.End())}
	for _, spec := range file.Imports {
		result.imports = append(result.imports, src[offset(spec.Pos()):offset(spec.End())])
	}

	next := 0 // the first byte that is neither added to the skeleton nor skipped
	for _, decl := range file.Decls {
		switch decl := decl.(type) {
		case *ast.GenDecl:
			if decl.Tok == token.IMPORT {
				result.skeleton += src[next:offset(decl.Pos())]
				next = offset(decl.End())
			}
		case *ast.FuncDecl:
			if decl.Body == nil {
				continue
			}
			start := offset(decl.Body.Lbrace) + 1
			end := offset(decl.Body.Rbrace)
			result.bodies = append(result.bodies, funcBody{
				decl:     decl,
				text:     src[start:end],
				offset:   start,
				position: fset.Position(decl.Body.Lbrace),
			})
			result.skeleton += src[next:start]
			next = end
		}
	}
	result.skeleton += src[next:]
	return result, nil
}
