// Package gotest builds "go test" command lines that rerun tests of the package under test. It
// finds that package from the working directory, which go test sets to the package's directory.
package gotest

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"6.824/labrpc/labtest/internal/race"
	"6.824/labrpc/labtest/shell"
)

// packageDir is the directory of the package under test. It is read at start-up, because tests may
// change the working directory.
var packageDir, _ = os.Getwd()

// Package returns the path of the package under test relative to its module's root, as in
// "./raft".
func Package() string {
	rel, err := filepath.Rel(moduleRoot(packageDir), packageDir)
	if err != nil || rel == "." {
		return "."
	}
	return "./" + filepath.ToSlash(rel)
}

// FromRoot returns the path of file relative to the module's root. A file outside the module is
// returned unchanged.
func FromRoot(file string) string {
	rel, err := filepath.Rel(moduleRoot(packageDir), file)
	if err == nil && filepath.IsLocal(rel) {
		return filepath.ToSlash(rel)
	}
	return file
}

// Locate returns the absolute path of a file that the user has named in a flag. go test runs in the
// package's directory, but is usually typed in the module's root, so Locate tries both.
func Locate(file string) string {
	if filepath.IsAbs(file) {
		return file
	}
	inPackage := filepath.Join(packageDir, file)
	if _, err := os.Stat(inPackage); err == nil {
		return inPackage
	}
	return filepath.Join(cmp.Or(moduleRoot(packageDir), packageDir), file)
}

// Command returns a shell command that runs go test with args on the package under test. It adds
// -race if the current binary has the race detector. Normally the command must be run in the
// module's root. If the module is nested in another module, the command includes the flag -C, and
// works in any directory.
func Command(args ...string) string {
	command := "go test "
	root := moduleRoot(packageDir)
	isNested := root != "" && moduleRoot(filepath.Dir(root)) != ""
	if isNested {
		command += "-C " + shell.Path(root) + " "
	}

	words := []string{Package()}
	if race.Enabled {
		words = append(words, "-race")
	}
	words = append(words, args...)
	return command + shell.Join(words...)
}

// Only returns the -run pattern that selects exactly one test: "^TestA$/^b$" for "TestA/b".
func Only(test string) string {
	return "^" + strings.ReplaceAll(regexp.QuoteMeta(test), "/", "$/^") + "$"
}

// moduleRoot returns the nearest directory at or above dir that has a go.mod, or "" if none has.
func moduleRoot(dir string) string {
	if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
		return dir
	}
	parent := filepath.Dir(dir)
	if parent == dir {
		return ""
	}
	return moduleRoot(parent)
}
