package here

import (
	"os"
	"path/filepath"

	"6.824/main/lab/internal/build/suites"
)

// Working returns the project that contains the working directory. It has the kind [NoProject] if
// that project is in doubt.
func Working() Project {
	project, _ := of(".")
	return project
}

// of is like [Find], for a path that may be relative.
func of(path string) (Project, error) {
	path, err := filepath.Abs(path)
	if err != nil {
		return Project{}, err
	}
	return Find(path)
}

// IsUsers reports whether the project holds a user's code.
func (p Project) IsUsers() bool { return p.Kind == CourseRepo || p.Kind == UserModule }

// Rivals reports whether p is a user's project, and path names other code of a user, which may be
// gone.
func (p Project) Rivals(path string) bool {
	if !p.IsUsers() || path == "" || IsLibrary(path) {
		return false
	}
	if _, err := os.Stat(path); err != nil {
		return true
	}
	other, _ := of(path)
	return !suites.SameDir(other.Root, p.Root)
}

// IsLibrary reports whether path is the root of one of the library's two modules, or was one.
func IsLibrary(path string) bool {
	if _, err := os.Stat(path); err != nil {
		return filepath.Base(path) == suites.NestedModule
	}
	return isLibraryRoot(path)
}

// IsUserModule reports whether path is the root of a user's module.
func IsUserModule(path string) bool { return moduleKind(path, path) == UserModule }
