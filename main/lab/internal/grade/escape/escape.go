// Package escape finds code with which a submission could reach into the suite that grades it.
//
// Both run in one process. The suite signs its results, with a key that Go's type system keeps from
// other packages. So a submission can forge a result only if it gets around that type system, or if
// it makes the suite run other tests or other code.
package escape

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"strconv"
	"strings"
)

// A Finding is a place at which code could reach into the suite.
type Finding struct {
	Place string // a file, usually with a line
	What  string // such as "unsafe.Pointer"
}

func (f *Finding) String() string { return f.Place + " uses " + f.What }

// Find returns the first finding in a Go file, or nil. mayStartPrograms is true for MapReduce.
func Find(name string, source []byte, mayStartPrograms bool) (*Finding, error) {
	fset := token.NewFileSet()
	const mode = parser.ParseComments | parser.SkipObjectResolution
	file, err := parser.ParseFile(fset, name, source, mode)
	if err != nil {
		return nil, err
	}
	s := search{imports: map[string]string{}, mayStartPrograms: mayStartPrograms}
	node, what := s.find(file)
	if node == nil {
		return nil, nil
	}
	place := fset.Position(node.Pos())
	return &Finding{Place: fmt.Sprintf("%s:%d", place.Filename, place.Line), What: what}, nil
}

// A search examines one file.
type search struct {
	imports          map[string]string // the paths of the watched packages, by local name
	mayStartPrograms bool
}

// find returns the first node that could reach into the suite, and what it uses.
func (s *search) find(file *ast.File) (found ast.Node, what string) {
	for _, group := range file.Comments {
		for _, comment := range group.List {
			if strings.HasPrefix(comment.Text, "//go:linkname") {
				return comment, "go:linkname"
			}
		}
	}
	for _, spec := range file.Imports {
		if what := s.addImport(spec); what != "" {
			return spec, what
		}
	}
	ast.PreorderStack(file, nil, func(node ast.Node, parents []ast.Node) bool {
		if found == nil {
			if what = s.examine(node, parents); what != "" {
				found = node
			}
		}
		return found == nil
	})
	return found, what
}

// addImport records an import. If the import is a finding by itself, it says what that uses.
func (s *search) addImport(spec *ast.ImportSpec) (what string) {
	importPath := originalPath(stringValue(spec.Path))
	if isForbidden(importPath) || importPath == "os/exec" && !s.mayStartPrograms {
		return "the package " + importPath
	}
	if ruleFor(importPath) == nil {
		return ""
	}
	name := path.Base(importPath)
	if spec.Name != nil {
		name = spec.Name.Name
	}
	if name == "." { // Its names could not be told from the file's own.
		return "a dot import of " + importPath
	}
	s.imports[name] = importPath
	return ""
}

// examine says what node uses to reach into the suite, or returns "".
func (s *search) examine(node ast.Node, parents []ast.Node) (what string) {
	if literal, ok := node.(*ast.BasicLit); ok && ownFile.MatchString(stringValue(literal)) {
		return "the process's own files, " + literal.Value
	}
	if isLen(node) && isDeclaredInPackage(parents) { // See onlyReads.
		return "a len of its own"
	}
	selector, ok := node.(*ast.SelectorExpr)
	if !ok {
		return ""
	}
	name := selector.Sel.Name
	if name == "UnsafePointer" { // It needs no import, since reflect.Value has this method.
		return "reflect's UnsafePointer"
	}
	qualifier, ok := selector.X.(*ast.Ident)
	if !ok || s.imports[qualifier.Name] == "" {
		return ""
	}

	importPath := s.imports[qualifier.Name]
	fullName := path.Base(importPath) + "." + name
	switch {
	case ruleFor(importPath).allows(name),
		fullName == "os.Args" && onlyReads(selector, parents),
		fullName == "os.StartProcess" && s.mayStartPrograms,
		namedSetter.MatchString(fullName) && setsOwnSetting(selector, parents):
		return ""
	}
	return fullName
}

// onlyReads reports whether slice is used only to read its length or its elements.
func onlyReads(slice ast.Expr, parents []ast.Node) bool {
	switch user := parents[len(parents)-1].(type) {
	case *ast.RangeStmt:
		return user.X == slice
	case *ast.CallExpr:
		return isLen(user.Fun) && onlyCallsLen(parents[1])
	case *ast.IndexExpr:
		return isOnlyRead(user, parents[len(parents)-2])
	}
	return false
}

// isOnlyRead reports whether parent neither assigns to element nor takes its address.
func isOnlyRead(element ast.Expr, parent ast.Node) bool {
	switch user := parent.(type) {
	case *ast.AssignStmt:
		return element.Pos() > user.TokPos
	case *ast.CallExpr, *ast.BinaryExpr, *ast.ValueSpec, *ast.ReturnStmt, *ast.SwitchStmt:
		return true
	}
	return false
}

func isLen(node ast.Node) bool {
	name, ok := node.(*ast.Ident)
	return ok && name.Name == "len"
}

// onlyCallsLen reports whether declaration uses the name len only in calls, and so does not hide
// the built-in function.
func onlyCallsLen(declaration ast.Node) bool {
	otherUses := 0
	for node := range ast.Preorder(declaration) {
		if call, ok := node.(*ast.CallExpr); ok && isLen(call.Fun) {
			otherUses--
		} else if isLen(node) {
			otherUses++
		}
	}
	return otherUses == 0
}

// isDeclaredInPackage reports whether the name below parents is declared at the top of a file.
func isDeclaredInPackage(parents []ast.Node) bool {
	switch parent := parents[len(parents)-1].(type) {
	case *ast.FuncDecl:
		return parent.Recv == nil
	case ast.Spec:
		return parents[len(parents)-2] == parents[1]
	}
	return false
}

// setsOwnSetting reports whether function is called with the name of a flag, or of a variable of
// the environment, that neither the suite nor Go reads.
func setsOwnSetting(function ast.Expr, parents []ast.Node) bool {
	call, ok := parents[len(parents)-1].(*ast.CallExpr)
	if !ok || call.Fun != function || len(call.Args) == 0 {
		return false
	}
	literal, ok := call.Args[0].(*ast.BasicLit)
	return ok && !suiteSetting.MatchString(stringValue(literal))
}

// stringValue returns the value of a string literal, or "" for a number.
func stringValue(literal *ast.BasicLit) string {
	value, _ := strconv.Unquote(literal.Value)
	return value
}
