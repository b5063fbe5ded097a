package course

import (
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/syllabus"
)

// ResolveArg converts a command-line argument, given in the working directory cwd, to the form
// "lab" or "lab/test". The result "" stands for all labs. For example:
//
//	cwd         arg                  result
//	src         ""                   ""
//	src         "./raft1"            "raft"
//	src         "raft1/TestBackup"   "raft/TestBackup"
//	src/raft1   ""                   "raft"
//	src/raft1   "TestBackup"         "raft/TestBackup"
//
// If repoTests is true, the user wants to run the repository's own tests, and the result names a
// package (such as "raft1") instead of a lab. An argument that is not recognized is returned
// unchanged.
func (r *Repo) ResolveArg(cwd, arg string, repoTests bool) string {
	nameOfDir := r.LabAt
	if repoTests {
		nameOfDir = r.testedPackageAt
	}
	if arg == "" {
		return nameOfDir(cwd)
	}

	// The argument may be a directory, or a directory followed by a test.
	if dir := r.findPackageDir(cwd, arg); dir != "" && nameOfDir(dir) != "" {
		return nameOfDir(dir)
	}
	parent, test := filepath.Split(arg)
	if dir := r.findPackageDir(cwd, parent); dir != "" && nameOfDir(dir) != "" {
		return nameOfDir(dir) + "/" + test
	}

	// A single word that is not the name of a lab is a test in the working directory.
	isBareTest := parent == "" && !syllabus.Of(syllabus.Normalize(arg)).TakesCourseCode()
	if current := nameOfDir(cwd); current != "" && isBareTest {
		return current + "/" + arg
	}
	return arg
}

// findPackageDir returns the directory of the package that name refers to, or "" if there is none.
// name may be absolute, or relative to the repository or to cwd.
func (r *Repo) findPackageDir(cwd, name string) string {
	var candidates []string
	switch {
	case name == "":
		return ""
	case filepath.IsAbs(name):
		candidates = []string{filepath.Clean(name)}
	case strings.HasPrefix(name, "."):
		candidates = []string{filepath.Join(cwd, name)}
	default:
		// Since 2025, the course's directories end in "1", which users may omit.
		inRepo := filepath.Join(r.dir, name)
		candidates = []string{inRepo, inRepo + "1", filepath.Join(cwd, name)}
	}

	for _, dir := range candidates {
		if hasSources(dir) {
			return dir
		}
	}
	return ""
}

// testedPackageAt returns the path of dir within the repository if [Repo.PackagesWithTests] lists
// it, and otherwise "".
func (r *Repo) testedPackageAt(dir string) string {
	if pkg := r.packagePath(dir); slices.Contains(r.PackagesWithTests(), pkg) {
		return pkg
	}
	return ""
}
