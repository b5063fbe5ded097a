package course

import (
	"go/ast"
	"go/types"
	"slices"
)

// This file detects how a student's MapReduce is packaged, and which year's API it implements.

// IsStandaloneMapReduce reports whether the repository consists of a single MapReduce package,
// such as "lab new" creates.
func (r *Repo) IsStandaloneMapReduce() bool { return isMapReducePackage(r.dir) }

func isMapReducePackage(dir string) bool {
	return declaresFunc(parseDir(dir), "MakeCoordinator")
}

// isMapReduceWithLibraryTests reports whether dir contains a MapReduce whose tests import this
// library's suite. Such a package belongs to the user's own module, not to a course repository.
func isMapReduceWithLibraryTests(dir string) bool {
	if !isMapReducePackage(dir) {
		return false
	}
	testImports := importPaths(parseFiles(testFiles(dir)))
	return slices.Contains(testImports, "6.824/mr/mrtest")
}

// coordinatorTakesSocket reports whether the first parameter of MakeCoordinator is a string. That
// parameter, the name of the socket, was added in 2026.
func coordinatorTakesSocket(files []*ast.File) bool {
	for fn := range funcDecls(files...) {
		if qualifiedName(fn) != "MakeCoordinator" {
			continue
		}
		params := fn.Type.Params.List
		if len(params) > 0 && types.ExprString(params[0].Type) == "string" {
			return true
		}
	}
	return false
}

// mapReduceYear returns the year whose tests apply to the MapReduce in files. Code with the older
// API never gets the tests of 2026. Those tests run the coordinator and the workers in different
// directories, which older code did not have to support.
func (r *Repo) mapReduceYear(files []*ast.File) int {
	if coordinatorTakesSocket(files) {
		return r.Year()
	}
	return min(r.Year(), 2025)
}
