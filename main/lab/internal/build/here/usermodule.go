package here

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"6.824/main/lab/internal/build/course"
)

// libraryRequirement matches a line of a go.mod that requires one of this library's two modules,
// such as "require 6.824 v0.0.0". Inside a require block, the keyword is absent.
var libraryRequirement = regexp.MustCompile(`(?m)^\s*(require\s+)?"?6\.(824|5840)"?\s+v\d`)

// requiresLibrary reports whether dir is the root of a module that requires this library.
func requiresLibrary(dir string) bool {
	goMod, err := os.ReadFile(filepath.Join(dir, "go.mod"))
	return err == nil && libraryRequirement.Match(goMod)
}

// ImplementsLab reports whether the module at root has a package named after the given lab, or
// after any lab if lab is "". The package name may lack a trailing "1", as package kvraft does in
// the lab kvraft1.
func ImplementsLab(root, lab string) bool {
	found := false
	// The suffix "/." makes WalkDir follow root if it is a symbolic link.
	_ = filepath.WalkDir(root+"/.", func(dir string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() {
			return nil // skip files and unreadable directories
		}
		isRoot := filepath.Clean(dir) == root
		if !isRoot && (exists(dir, "go.mod") || isIgnoredByGo(entry.Name())) {
			return fs.SkipDir
		}

		pkgName := course.LabPackageName(dir)
		if pkgName == "" {
			return nil
		}
		if lab == "" || lab == pkgName || lab == pkgName+"1" {
			found = true
			return fs.SkipAll
		}
		return nil
	})
	return found
}

// isIgnoredByGo reports whether the go command skips a directory with the given name when it lists
// the packages of a module.
func isIgnoredByGo(name string) bool {
	isHidden := strings.HasPrefix(name, ".") || strings.HasPrefix(name, "_")
	return isHidden || name == "vendor" || name == "testdata"
}
