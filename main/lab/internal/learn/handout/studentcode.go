package handout

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"go/format"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/main/lab/internal/build/bundle"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/home"
)

// excludedPath matches the paths in a student's module that do not belong to the solution itself.
var excludedPath = regexp.MustCompile(
	// In any directory: hidden files, tests, and the output of tests.
	`(^|/)(\..+|testdata|.*_test\.go|.*\.(test|log|case|jsonl))$|` +
		// At the top level: dependencies, module files, and the assignment.
		`^(vendor|` + course.EarlierLabsDir + `|go\.(mod|sum|work.*)|README.*)$`)

// readCode returns the files of the student's solution in dir and its subdirectories. The result
// is empty if dir does not exist.
func readCode(dir string) (bundle.Files, error) {
	files := bundle.Files{}
	if !home.IsDir(dir) {
		return files, nil
	}
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if excludedPath.MatchString(name) {
			if entry.IsDir() {
				return fs.SkipDir
			}
			return nil
		}
		fullPath := filepath.Join(dir, name)
		if home.IsDir(fullPath) { // unlike entry.IsDir, this follows symbolic links
			return nil
		}
		files[name], err = os.ReadFile(fullPath)
		return err
	})
	return files, err
}

// replaceInGoFiles returns a copy of files with [replaceInGoCode] applied to each Go file.
func replaceInGoFiles(files bundle.Files, oldNew []string) bundle.Files {
	return mapGoFiles(files, func(code []byte) []byte { return replaceInGoCode(code, oldNew) })
}

// replaceInGoCode replaces strings, usually import paths, in code. oldNew lists alternating old
// and new strings, as for [strings.NewReplacer]. If code was gofmt-formatted, the result is
// formatted too, because the new imports may sort differently.
func replaceInGoCode(code []byte, oldNew []string) []byte {
	result := []byte(strings.NewReplacer(oldNew...).Replace(string(code)))
	wasFormatted := bytes.Equal(code, gofmt(code))
	if wasFormatted {
		return gofmt(result)
	}
	return result
}

// formatFiles returns a copy of files in which all Go files are formatted.
func formatFiles(files bundle.Files) bundle.Files { return mapGoFiles(files, gofmt) }

// mapGoFiles returns a copy of files with transform applied to each Go file.
func mapGoFiles(files bundle.Files, transform func(code []byte) []byte) bundle.Files {
	result := maps.Clone(files)
	for name, code := range files {
		if path.Ext(name) == ".go" {
			result[name] = transform(code)
		}
	}
	return result
}

// gofmt formats Go code. Code with syntax errors is returned unchanged.
func gofmt(code []byte) []byte {
	formatted, err := format.Source(code)
	if err != nil {
		return code
	}
	return formatted
}

// isSameCode reports whether a and b are equal apart from Go formatting and line endings.
func isSameCode(a, b bundle.Files) bool {
	return checksum(formatFiles(a)) == checksum(formatFiles(b))
}

// checksum returns a hash of the names and contents of files. Line endings do not affect it.
func checksum(files bundle.Files) string {
	sum := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(files)) {
		fmt.Fprintf(sum, "%q %q\n", name, bytes.ReplaceAll(files[name], []byte("\r"), nil))
	}
	return fmt.Sprintf("%x", sum.Sum(nil))
}
