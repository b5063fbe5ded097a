package course

import (
	"go/ast"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// importPathOf returns the unquoted path of an import, or "" if the path is malformed.
func importPathOf(spec *ast.ImportSpec) string {
	importPath, _ := strconv.Unquote(spec.Path.Value)
	return importPath
}

// importPaths returns the paths of all imports in files, in source order and with duplicates.
func importPaths(files []*ast.File) []string {
	var paths []string
	for _, file := range files {
		for _, spec := range file.Imports {
			paths = append(paths, importPathOf(spec))
		}
	}
	return paths
}

// importsPackage reports whether file imports importPath.
func importsPackage(file *ast.File, importPath string) bool {
	return slices.ContainsFunc(file.Imports, func(spec *ast.ImportSpec) bool {
		return importPathOf(spec) == importPath
	})
}

// refersToPackage reports whether expr is the identifier under which file imports importPath. It
// does not notice if a local variable shadows the import.
func refersToPackage(file *ast.File, expr ast.Expr, importPath string) bool {
	ident, ok := expr.(*ast.Ident)
	if !ok {
		return false
	}
	return slices.ContainsFunc(file.Imports, func(spec *ast.ImportSpec) bool {
		return importPathOf(spec) == importPath && localImportName(spec) == ident.Name
	})
}

// localImportName returns the name by which a file refers to an imported package. If the import
// has no explicit name, the result is a guess.
func localImportName(spec *ast.ImportSpec) string {
	if spec.Name != nil {
		return spec.Name.Name
	}
	return guessPackageName(importPathOf(spec))
}

var majorVersionSuffix = regexp.MustCompile(`/v\d+$`)

// guessPackageName derives the likely name of a package from its import path, such as "rand" from
// "math/rand/v2", or "uuid" from "github.com/satori/go.uuid".
func guessPackageName(importPath string) string {
	lastElement := path.Base(majorVersionSuffix.ReplaceAllString(importPath, ""))
	return strings.TrimPrefix(lastElement, "go.")
}
