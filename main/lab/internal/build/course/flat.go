package course

import (
	"go/ast"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// A lab's package may come without a repository around it: as a module from lab new, or as loose
// files. We build it as if it were in a repository, so that the packaging changes no result.

// Earlier is the folder in which such a module has copies of the learner's earlier labs.
const Earlier = "earlier"

// IsModule reports whether dir is a standalone module whose root is a lab's package. A go.mod that
// refers to ../labrpc does not count: some students give each package of a repository one.
func IsModule(dir, lab string) bool {
	mod, err := os.ReadFile(filepath.Join(dir, "go.mod"))
	return err == nil && !strings.Contains(string(mod), "../labrpc") && LabOf(dir) == lab
}

// OpenModule is [OpenAt] for a directory for which [IsModule] is true.
func OpenModule(dir, top, lab string) (*Repo, error) {
	r, err := OpenAt(dir, top)
	if err == nil {
		r.flat = lab
	}
	return r, err
}

// LabOf returns the lab of the package in dir. That is the package's name, except that the package
// of kvraft1 is called kvraft.
func LabOf(dir string) string {
	name := PackageName(dir)
	if name == "kvraft" && importsTester(dir) {
		return "kvraft1"
	}
	return name
}

// Place returns the slash-separated folder in which a repository keeps a lab's files.
func Place(lab string) string {
	if strings.Contains(otherFolders[lab], "/") {
		return otherFolders[lab]
	}
	return lab
}

func importsTester(dir string) bool {
	return hasImport(dir, func(path string) bool { return strings.HasSuffix(path, "/"+tester) })
}

// hasImport reports whether the package in dir has an import whose path matches.
func hasImport(dir string, match func(path string) bool) bool {
	return slices.ContainsFunc(parse(sources(dir)), func(file *ast.File) bool {
		return slices.ContainsFunc(file.Imports, func(spec *ast.ImportSpec) bool {
			path, _ := strconv.Unquote(spec.Path.Value)
			return match(path)
		})
	})
}

// borrows reports whether the lab imports our solution of an earlier lab, as the skeleton of
// shardkv does with shardctrler and raft.
func (w *writer) borrows(pkg string) bool {
	return !w.lab.newer && w.repo.Dir(pkg) == "" && w.repo.Dir("raft") == "" &&
		(w.repo.flat != "" || hasImport(w.repo.Dir(w.lab.name),
			func(path string) bool { return path == w.kit.Path+"/"+pkg }))
}

// Overlap reports whether two Go files declare a common name, as two versions of one file do.
func Overlap(a, b string) bool {
	second := declared(parse([]string{b}))
	for name := range declared(parse([]string{a})) {
		if second[name] && name != "init" && name != "_" {
			return true
		}
	}
	return false
}
