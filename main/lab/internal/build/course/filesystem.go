package course

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"text/template"
)

// writeFile writes data to the file at path, and creates any missing parent directories.
func writeFile(path string, data []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return os.WriteFile(path, data, 0o644)
}

// writeTemplate executes tmpl with data, and writes the result to the file at path.
func writeTemplate(path string, tmpl *template.Template, data any) error {
	var buf bytes.Buffer
	if err := tmpl.Execute(&buf, data); err != nil {
		return err
	}
	return writeFile(path, buf.Bytes())
}

// copyMissingFiles copies the regular files at or below root in src to the same relative paths in
// destDir. It does not overwrite existing files.
func copyMissingFiles(src fs.FS, root, destDir string) error {
	return fs.WalkDir(src, root, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		dest := filepath.Join(destDir, name)
		if _, err := os.Stat(dest); err == nil {
			return nil
		}

		data, err := fs.ReadFile(src, name)
		if err != nil {
			return err
		}
		return writeFile(dest, data)
	})
}

// findUpwards returns the closest directory at or above dir that contains the named file, or "" if
// there is none. The last directory searched is boundary or, if boundary is "", the root of the
// file system.
func findUpwards(fileName, dir, boundary string) string {
	for {
		if info, err := os.Stat(filepath.Join(dir, fileName)); err == nil && !info.IsDir() {
			return dir
		}
		parent := filepath.Dir(dir)
		if dir == boundary || parent == dir {
			return ""
		}
		dir = parent
	}
}

func isHidden(entry fs.DirEntry) bool { return strings.HasPrefix(entry.Name(), ".") }
