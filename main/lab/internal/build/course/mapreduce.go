package course

import (
	"go/ast"
	"go/types"
	"slices"
)

// Alone reports whether the repository is just a MapReduce package, as lab new creates it.
func (r *Repo) Alone() bool { return declares(parse(sources(r.dir)), "MakeCoordinator") }

// standsAlone reports whether dir has a MapReduce with the course's API and our tests. Such a
// package is part of the user's own module, not of a repository of the course.
func standsAlone(dir string) bool {
	ours := func(spec *ast.ImportSpec) bool { return spec.Path.Value == `"6.824/mr/mrtest"` }
	return (&Repo{dir: dir}).Alone() && slices.ContainsFunc(parse(goFiles(dir, true)),
		func(file *ast.File) bool { return slices.ContainsFunc(file.Imports, ours) })
}

// takesSocket reports whether MakeCoordinator takes the name of the socket, as it does since 2026.
func takesSocket(files []*ast.File) bool {
	for f := range funcDecls(files...) {
		if f.Recv == nil && f.Name.Name == "MakeCoordinator" && f.Type.Params.NumFields() > 0 &&
			types.ExprString(f.Type.Params.List[0].Type) == "string" {
			return true
		}
	}
	return false
}

// yearOfMapReduce returns the year whose tests apply to a MapReduce. The tests of 2026 run the
// coordinator and the workers in different directories, which earlier code need not support.
func (r *Repo) yearOfMapReduce(files []*ast.File) int {
	if takesSocket(files) {
		return r.Year()
	}
	return min(r.Year(), 2025)
}
