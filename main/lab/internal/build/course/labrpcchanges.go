package course

import (
	_ "embed"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"hash/crc32"
	"path/filepath"
	"slices"
	"strings"
)

// knownChecksums lists the [declarationChecksums] of all known versions of the course's packages
// labrpc and labgob.
//
//go:embed handouts.txt
var knownChecksums string

// ModifiedLabrpcWarning returns a warning if the repository's labrpc or labgob differs from every
// version that the course has handed out, and otherwise "". The library replaces both packages, so
// code that depends on a student's changes to them will fail.
func (r *Repo) ModifiedLabrpcWarning() string {
	description := "is edited"
	if r.mayBeFromOtherUniversity() {
		description = "is no version that lab knows"
	}

	var clauses []string
	for _, pkg := range []string{"labrpc", "labgob"} {
		if names := changedDeclarations(filepath.Join(r.dir, pkg)); len(names) > 0 {
			clauses = append(clauses, fmt.Sprintf("%s %s (%s)", pkg, description, shortList(names)))
		}
	}
	if len(clauses) == 0 {
		return ""
	}
	return "this repository's " + strings.Join(clauses, " and ") + ". lab uses its own, which " +
		"behaves as the course's does: code that depends on the change fails here."
}

// shortList joins names with commas. It abbreviates a long list, as in "a, b, c, 5 more".
func shortList(names []string) string {
	const maxItems = 4
	if len(names) <= maxItems {
		return strings.Join(names, ", ")
	}
	shown := names[:maxItems-1]
	return fmt.Sprintf("%s, %d more", strings.Join(shown, ", "), len(names)-len(shown))
}

// changedDeclarations returns the sorted names of the functions and constants in dir whose
// checksums are unknown.
func changedDeclarations(dir string) []string {
	var names []string
	for name, checksum := range declarationChecksums(dir) {
		if !strings.Contains(knownChecksums, checksum) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// declarationChecksums returns a checksum of the [significantTokens] of each function and constant
// of the package in dir, keyed by name.
func declarationChecksums(dir string) map[string]string {
	checksums := map[string]string{}
	add := func(name string, decl ast.Node) {
		text := name + " " + strings.Join(significantTokens(decl), " ")
		checksums[name] = fmt.Sprintf("%08x", crc32.ChecksumIEEE([]byte(text)))
	}

	files := parseDir(dir)
	for fn := range funcDecls(files...) {
		add(qualifiedName(fn), fn)
	}
	for _, spec := range valueSpecs(files, token.CONST) {
		add(spec.Names[0].Name, spec)
	}
	return checksums
}

// significantTokens summarizes a declaration in a way that comments, logging and formatting don't
// affect. It returns the selector names (the b in a.b), the literals other than strings, and the
// operators whose right operand is a literal. For "rand.Int()%1000 < 100", the result is [< % Int
// 1000 100].
func significantTokens(decl ast.Node) []string {
	var tokens []string
	ast.Inspect(decl, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.CallExpr:
			isLogging := strings.Contains(types.ExprString(node.Fun), "Print")
			return !isLogging
		case *ast.SelectorExpr:
			// reflect.Pointer is merely the newer name of reflect.Ptr.
			tokens = append(tokens, strings.Replace(node.Sel.Name, "Pointer", "Ptr", 1))
		case *ast.BinaryExpr:
			if _, ok := node.Y.(*ast.BasicLit); ok {
				tokens = append(tokens, node.Op.String())
			}
		case *ast.BasicLit:
			if node.Kind != token.STRING {
				tokens = append(tokens, node.Value)
			}
		}
		return true
	})
	return tokens
}
