package course

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
)

// stripHarness removes the course's test harness from a package. texts maps the paths of the
// package's files to their contents, which are modified in place.
//
// In 2026, package mr has an ordinary (non-test) file that imports testing and starts real
// programs, which would rule out simulating the package. Its functions are overwritten with
// spaces, so that positions stay the same. Functions that the student's code uses, such as
// RandString, are kept.
func stripHarness(texts map[string][]byte) {
	pkg, err := parseFromMemory(texts)
	if err != nil {
		return // the caller parses the files again, and reports the error
	}

	var harnessFiles []*ast.File
	for _, file := range pkg.files {
		if importsPackage(file, "testing") {
			harnessFiles = append(harnessFiles, file)
		}
	}

	unused := findUnusedFuncs(pkg, harnessFiles)
	for _, file := range harnessFiles {
		text := texts[pkg.fileName(file)]
		var keptDecls []ast.Decl
		for _, decl := range file.Decls {
			if unused.contains(decl) {
				blankOut(text, file, decl)
			} else {
				keptDecls = append(keptDecls, decl)
			}
		}
		for _, node := range unusedImports(file, keptDecls) {
			blankOut(text, file, node)
		}
	}
}

// A funcSet is a set of functions, keyed by the positions of their names. That is the position
// that the type checker reports for a function.
type funcSet map[token.Pos]*ast.FuncDecl

func (s funcSet) contains(decl ast.Decl) bool {
	fn, ok := decl.(*ast.FuncDecl)
	return ok && s[fn.Name.Pos()] != nil
}

// removeReachable removes all functions from s that root refers to, directly or indirectly.
func (s funcSet) removeReachable(root ast.Node, uses map[*ast.Ident]types.Object) {
	for node := range ast.Preorder(root) {
		ident, ok := node.(*ast.Ident)
		if !ok || uses[ident] == nil {
			continue
		}
		pos := uses[ident].Pos()
		if fn, ok := s[pos]; ok {
			delete(s, pos)
			s.removeReachable(fn, uses)
		}
	}
}

// findUnusedFuncs returns the functions in harnessFiles that the rest of pkg does not need.
// Methods and init functions always count as needed.
func findUnusedFuncs(pkg *parsedPackage, harnessFiles []*ast.File) funcSet {
	unused := funcSet{}
	for fn := range funcDecls(harnessFiles...) {
		if fn.Recv == nil && fn.Name.Name != "init" {
			unused[fn.Name.Pos()] = fn
		}
	}

	// Comparing names is not enough, because a student's method or variable may be named like a
	// function of the harness. The type checker has no importer, so its errors are expected.
	info := types.Info{Uses: map[*ast.Ident]types.Object{}}
	config := types.Config{Error: func(error) {}}
	_, _ = config.Check("", pkg.fset, pkg.files, &info)

	for _, file := range pkg.files {
		for _, decl := range file.Decls {
			if !unused.contains(decl) {
				unused.removeReachable(decl, info.Uses)
			}
		}
	}
	return unused
}

// unusedImports returns the imports of file that none of keptDecls uses. An import without
// parentheses is returned as a whole declaration, including its keyword.
func unusedImports(file *ast.File, keptDecls []ast.Decl) []ast.Node {
	usedNames := map[string]bool{"_": true, ".": true} // blank and dot imports always stay
	for _, decl := range keptDecls {
		for node := range ast.Preorder(decl) {
			if qualifier, _, ok := splitSelector(node); ok {
				usedNames[qualifier] = true
			}
		}
	}

	var unused []ast.Node
	for _, decl := range genDecls([]*ast.File{file}, token.IMPORT) {
		for _, spec := range decl.Specs {
			if usedNames[localImportName(spec.(*ast.ImportSpec))] {
				continue
			}
			if decl.Lparen.IsValid() {
				unused = append(unused, spec)
			} else {
				unused = append(unused, decl)
			}
		}
	}
	return unused
}

// leadingSemicolon matches a semicolon at the start of a text, after any spaces and block
// comments.
var leadingSemicolon = regexp.MustCompile(`^([ \t]|/\*[^*]*\*/)*;`)

// blankOut replaces the source of node with spaces, along with any semicolon that follows it. It
// keeps newlines. text is the source of file, and is modified in place.
func blankOut(text []byte, file *ast.File, node ast.Node) {
	start := int(node.Pos() - file.FileStart)
	end := int(node.End() - file.FileStart)
	end += len(leadingSemicolon.Find(text[end:]))
	for i := start; i < end; i++ {
		if text[i] != '\n' {
			text[i] = ' '
		}
	}
}
