package course

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/syllabus"
)

// A lab's package may be standalone, without a course repository around it: it may be a module
// created by "lab new", or a set of individually submitted files. Such code is built as if it were
// in a repository, so that its packaging does not affect the test results.

// EarlierLabsDir is the subdirectory in which a standalone module keeps copies of the student's
// earlier labs.
const EarlierLabsDir = "earlier"

// IsStandaloneModule reports whether dir is a standalone module whose root package implements the
// given lab.
func IsStandaloneModule(dir, lab string) bool {
	goMod, err := os.ReadFile(filepath.Join(dir, "go.mod"))
	if err != nil {
		return false
	}
	// Some students give each package of a course repository its own go.mod.
	isPartOfRepo := strings.Contains(string(goMod), "../labrpc")
	return !isPartOfRepo && LabOf(dir) == lab
}

// OpenModule opens the standalone module in dir, for which [IsStandaloneModule] must be true.
// Unless boundary is "", no file above that directory is read.
func OpenModule(dir, boundary, lab string) (*Repo, error) {
	repo, err := OpenAt(dir, boundary)
	if err != nil {
		return nil, err
	}
	repo.standaloneLab = lab
	return repo, nil
}

// LabOf returns the name of the lab that the package in dir would implement. That is the package's
// name, unless two labs have it: the later one then imports the course's package tester1.
func LabOf(dir string) string {
	name := PackageName(dir)
	if later := syllabus.Of(name).Code.WithTester; later != "" && importsTester(dir) {
		return later
	}
	return name
}

// DeclareCommonName reports whether two Go files declare a common name. In a submission, that
// indicates that they are two versions of the same file.
func DeclareCommonName(pathA, pathB string) bool {
	namesA := declaredNames(parseFiles([]string{pathA}))
	namesB := declaredNames(parseFiles([]string{pathB}))
	for name := range namesA {
		mayRepeat := name == "init" || name == "_"
		if namesB[name] && !mayRepeat {
			return true
		}
	}
	return false
}

// usesLibraryImplementation reports whether the lab relies on the library's implementation of the
// package pkg because the student has none. For example, the shardkv that "lab new" creates uses
// the library's shardctrler and raft.
func (w *moduleWriter) usesLibraryImplementation(pkg string) bool {
	if w.lab.IsNested() || w.repo.Dir(pkg) != "" || w.repo.Dir("raft") != "" {
		return false
	}
	if w.repo.standaloneLab != "" {
		return true
	}
	labFiles := parseDir(w.repo.Dir(w.lab.Name))
	return slices.Contains(importPaths(labFiles), w.kit.ModulePath+"/"+pkg)
}
