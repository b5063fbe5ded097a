package handin

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// CheckFeedback returns an error if writing feedback to dir would change a submission of a class.
func CheckFeedback(class, dir string) error {
	if isOneOf(class, []string{dir}) {
		return fmt.Errorf("%s has the submissions; choose another folder", dir)
	}
	files, _ := os.ReadDir(class) // a zip file has none
	for _, file := range files {
		if entry := filepath.Join(class, file.Name()); holds(entry, dir) && hasCode(entry) {
			return fmt.Errorf("it is in the submission %s; choose another folder", entry)
		}
	}
	return nil
}

// isForOutputs reports whether an entry of a class is an output, or a folder with one and no code.
func isForOutputs(entry string, outputs []string) bool {
	inside := func(output string) bool { return holds(entry, output) }
	return isOneOf(entry, outputs) || (slices.ContainsFunc(outputs, inside) && !hasCode(entry))
}

// holds reports whether a path, which need not exist, is dir or in it.
func holds(dir, path string) bool {
	at, err := filepath.Abs(path)
	for ; path != "" && err == nil && at != filepath.Dir(at); at = filepath.Dir(at) {
		if isOneOf(at, []string{dir}) {
			return true
		}
	}
	return false
}

// hasCode reports whether there is a Go file or an archive in or below dir.
func hasCode(dir string) (found bool) {
	_ = filepath.WalkDir(dir+"/.", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() && (filepath.Ext(name) == ".go" || IsArchive(name)) {
			found = true
			return fs.SkipAll
		}
		return nil
	})
	return found
}
