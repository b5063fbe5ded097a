package suites

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// IsPattern reports whether name contains any of the wildcards of [path.Match].
func IsPattern(name string) bool { return strings.ContainsAny(name, "*?[") }

// IsPathArg reports whether a command-line argument is a directory path rather than the name of a
// lab. As in the go command, a path is absolute or has "." or ".." as its first element.
func IsPathArg(arg string) bool {
	arg = filepath.ToSlash(arg)
	first, _, _ := strings.Cut(arg, "/")
	return first == "." || first == ".." || filepath.IsAbs(arg)
}

// SameDir reports whether the paths a and b refer to the same existing directory.
func SameDir(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}

func dirExists(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// TestFileNames returns the names of the _test.go files in dir.
func TestFileNames(dir string) []string {
	names, _ := fs.Glob(os.DirFS(dir), "*_test.go") // fails only for a malformed pattern
	return names
}
