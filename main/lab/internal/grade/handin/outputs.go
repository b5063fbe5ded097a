package handin

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// A teacher may direct the outputs of "lab grade", such as feedback, into the folder that holds
// the class's submissions. This file ensures that outputs neither overwrite submissions nor are
// mistaken for them.

// CheckFeedback returns an error if writing to feedbackDir would modify a submission. The argument
// class is the folder or zip file that holds all submissions.
func CheckFeedback(class, feedbackDir string) error {
	if isSameFileAsAny(class, []string{feedbackDir}) {
		return fmt.Errorf("%s has the submissions; choose another folder", feedbackDir)
	}
	files, _ := os.ReadDir(class) // This fails for a zipped class, which cannot be affected.
	for _, file := range files {
		entry := filepath.Join(class, file.Name())
		if containsPath(entry, feedbackDir) && containsCode(entry) {
			return fmt.Errorf("it is in the submission %s; choose another folder", entry)
		}
	}
	return nil
}

// isOutputEntry reports whether entry is one of outputs, or a folder with an output and no code.
func isOutputEntry(entry string, outputs []string) bool {
	if isSameFileAsAny(entry, outputs) {
		return true
	}
	containsOutput := slices.ContainsFunc(outputs, func(output string) bool {
		return containsPath(entry, output)
	})
	return containsOutput && !containsCode(entry)
}

// containsPath reports whether path, which need not exist, is dir or lies below it.
func containsPath(dir, path string) bool {
	if path == "" {
		return false
	}
	ancestor, err := filepath.Abs(path)
	if err != nil {
		return false
	}
	for ancestor != filepath.Dir(ancestor) {
		if isSameFileAsAny(ancestor, []string{dir}) {
			return true
		}
		ancestor = filepath.Dir(ancestor)
	}
	return false
}

// containsCode reports whether there is a Go file or an archive in or below dir.
func containsCode(dir string) bool {
	found := false
	// The trailing "/." makes WalkDir follow dir if it is a symbolic link.
	_ = filepath.WalkDir(dir+"/.", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return nil // Unreadable directories are skipped.
		}
		if filepath.Ext(name) == ".go" || IsArchive(name) {
			found = true
			return fs.SkipAll
		}
		return nil
	})
	return found
}

// isSameFileAsAny reports whether path and one of others refer to the same existing file.
func isSameFileAsAny(path string, others []string) bool {
	info, err := os.Stat(path)
	return err == nil && slices.ContainsFunc(others, func(other string) bool {
		otherInfo, err := os.Stat(other)
		return err == nil && os.SameFile(info, otherInfo)
	})
}
