package handout

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"

	"6.824/main/lab/internal/build/bundle"
)

// requireEmpty returns an error unless dir is an empty directory or does not exist.
func requireEmpty(dir string) error {
	// The caller later builds paths with filepath.Join, which resolves "" and "missing/.." to the
	// working directory. Clean the path here too, so that the same directory is checked.
	dir = filepath.Clean(dir)
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if len(entries) > 0 {
		return fmt.Errorf("%s is not empty: it has %s", dir, entries[0].Name())
	}
	return err
}

// writeFiles writes files below dir, and creates directories as needed.
func writeFiles(dir string, files bundle.Files) error {
	for name, text := range files {
		file := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(file, text, 0o644); err != nil {
			return err
		}
	}
	return nil
}

// updateFiles changes dir from oldFiles to newFiles: it writes new and changed files, and deletes
// removed files. It does not touch files that are unchanged or that are in neither set.
func updateFiles(dir string, oldFiles, newFiles bundle.Files) error {
	changed := maps.Clone(newFiles)
	for name, oldText := range oldFiles {
		newText, stillExists := newFiles[name]
		if !stillExists {
			if err := os.Remove(filepath.Join(dir, name)); err != nil {
				return err
			}
		} else if bytes.Equal(newText, oldText) {
			delete(changed, name)
		}
	}
	return writeFiles(dir, changed)
}

// replaceDir replaces dir with a directory that contains exactly files. The old directory stays in
// place until all new files are written, because it may hold the user's only copy of the lab
// command, which is needed to retry a failed update.
func replaceDir(dir string, files bundle.Files) error {
	tempDir := dir + "-update.tmp"
	if err := os.RemoveAll(tempDir); err != nil { // an interrupted update may have left it behind
		return err
	}
	defer os.RemoveAll(tempDir)

	newDir := filepath.Join(tempDir, "new")
	if err := writeFiles(newDir, files); err != nil {
		return err
	}

	backupDir := filepath.Join(tempDir, "old")
	if err := os.Rename(dir, backupDir); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := os.Rename(newDir, dir); err != nil {
		restoreErr := os.Rename(backupDir, dir)
		return errors.Join(err, restoreErr)
	}
	return nil
}
