package here

import (
	"path/filepath"
	"slices"

	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
)

// isLibraryRoot reports whether dir is the root of this library's main module, or of its nested
// module main/6.5840.
func isLibraryRoot(dir string) bool {
	if exists(dir, "labrpc/labtest") {
		return true
	}
	return filepath.Base(dir) == suites.NestedModule && exists(dir, "../../labrpc/labtest")
}

// InLibrary reports whether dir is the root of this library's source tree or lies within it. Test
// data and top-level directories added by the user don't count as part of the library.
func InLibrary(dir string) bool {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return false
	}

	child := "" // the base name of the previously visited directory
	for {
		if exists(dir, "go.mod") && exists(dir, "labrpc/labtest") {
			return child == "" || slices.Contains(gotool.LibraryDirs(), child)
		}
		child = filepath.Base(dir)
		parent := filepath.Dir(dir)
		if child == "testdata" || parent == dir {
			return false
		}
		dir = parent
	}
}
