package course

import (
	"fmt"
	"go/ast"
	"go/scanner"
	"go/token"
	"go/version"
	"maps"
	"runtime"
	"slices"
	"strings"

	"6.824/main/lab/internal/build/edit"
)

// A parsedPackage holds the syntax trees of a package.
type parsedPackage struct {
	fset  *token.FileSet
	files []*ast.File
}

// fileName returns the path of one of the package's files.
func (p *parsedPackage) fileName(file *ast.File) string {
	return p.fset.File(file.FileStart).Name()
}

// parsePackage parses the non-test files in dir. It ignores errors, as [parseLeniently] does.
func parsePackage(dir string) *parsedPackage { return parseLeniently(sourceFiles(dir)) }

// parseDir is like [parsePackage], but returns only the syntax trees.
func parseDir(dir string) []*ast.File { return parsePackage(dir).files }

// parseFiles is like [parseLeniently], but returns only the syntax trees.
func parseFiles(paths []string) []*ast.File { return parseLeniently(paths).files }

// parseLeniently parses the files at paths. It skips unreadable files, and returns a partial tree
// for a file with syntax errors. Reporting such errors is left to the build.
func parseLeniently(paths []string) *parsedPackage {
	pkg := &parsedPackage{fset: token.NewFileSet()}
	for _, path := range paths {
		text, err := readText(path)
		if err != nil {
			continue
		}
		file, _ := edit.Parse(pkg.fset, path, text)
		pkg.files = append(pkg.files, file)
	}
	return pkg
}

// parseFromMemory parses texts, which maps paths to file contents, in the order of the paths. It
// stops at the first file with syntax errors.
func parseFromMemory(texts map[string][]byte) (*parsedPackage, error) {
	pkg := &parsedPackage{fset: token.NewFileSet()}
	for _, path := range slices.Sorted(maps.Keys(texts)) {
		file, err := edit.Parse(pkg.fset, path, texts[path])
		if err != nil {
			return nil, err
		}
		pkg.files = append(pkg.files, file)
	}
	return pkg, nil
}

// PackageName returns the name of the package in dir, or "" if there is none.
func PackageName(dir string) string {
	// Parse one file at a time, since the first file almost always has the answer.
	for _, path := range sourceFiles(dir) {
		files := parseFiles([]string{path})
		if len(files) > 0 && files[0].Name.Name != "" {
			return files[0].Name.Name
		}
	}
	return ""
}

// explainSyntaxError prepares a parser's error for the user. It shortens a list of errors to the
// first error and a count, and adds advice if the code targets a newer Go than this program's
// parser understands.
func (w *moduleWriter) explainSyntaxError(err error) error {
	if list, ok := err.(scanner.ErrorList); ok && len(list) > 1 {
		err = fmt.Errorf("%w, and %d more errors", *list[0], len(list)-1)
	}

	parserVersion, _, _ := strings.Cut(runtime.Version(), " ")
	codeVersion := version.Lang(w.newestGoVersion())
	if version.Compare(codeVersion, parserVersion) <= 0 {
		return err
	}
	// The code may be valid, so don't wrap err. Callers report a scanner.Error as a mistake in the
	// student's code.
	return fmt.Errorf("%v\nThis lab was built with %s. If the code is valid in %s, install "+
		"lab again with that version", err, parserVersion, codeVersion)
}
