package keys

import (
	"bytes"
	"go/parser"
	"io/fs"
	"path"
	"slices"
	"strings"
)

// modulePrefix is prepended to a directory of the repository to form its import path.
const modulePrefix = "6.824/"

// Directories in the repository.
const (
	labtestDir  = "labrpc/labtest"
	contractDir = labtestDir + "/contract"
	simDir      = labtestDir + "/sim"

	// mrStandInDir holds the packages that replace standard packages in a student's MapReduce.
	// They report failures without importing labtest directly.
	mrStandInDir = "mr/mrtest/standin"
)

// skippedDirs lists, by path or by base name, the directories whose messages never appear in a
// report of the lab command.
var skippedDirs = []string{
	"testdata",
	"mutants",
	"main/foreign",
	"main/kv",
	"main/internal/torture",
	"main/agreement/internal/protocol",
	"main/agreement/internal/trial",
	"main/agreement/internal/report",
	"main/pow/internal/target",
}

// A sourceFile is a Go file that is not a test.
type sourceFile struct {
	path    string
	content []byte
}

// load parses and indexes the packages that use labtest. Other packages have no translatable
// strings, and parsing them would waste time.
func load(tree fs.FS) (*index, error) {
	files, err := readSourceFiles(tree)
	if err != nil {
		return nil, err
	}
	relevantDirs := map[string]bool{}
	for _, file := range files {
		if file.usesLabtest() {
			relevantDirs[path.Dir(file.path)] = true
		}
	}

	idx := newIndex()
	for _, file := range files {
		dir := path.Dir(file.path)
		if !relevantDirs[dir] {
			continue
		}
		syntax, err := parser.ParseFile(idx.fileSet, file.path, file.content,
			parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		idx.addFile(dir, syntax)
	}
	return idx, nil
}

// usesLabtest reports whether the file belongs to labtest or depends on it.
func (f sourceFile) usesLabtest() bool {
	return strings.HasPrefix(f.path, labtestDir) ||
		strings.HasPrefix(f.path, mrStandInDir) ||
		bytes.Contains(f.content, []byte(modulePrefix+labtestDir))
}

// readSourceFiles reads all source files outside of skipped directories, in lexical order.
func readSourceFiles(tree fs.FS) ([]sourceFile, error) {
	var files []sourceFile
	err := fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() && isSkippedDir(name) {
			return fs.SkipDir
		}
		if !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			return nil
		}

		content, err := fs.ReadFile(tree, name)
		if err != nil {
			return err
		}
		files = append(files, sourceFile{path: name, content: content})
		return nil
	})
	return files, err
}

// isSkippedDir reports whether dir is hidden or listed in skippedDirs.
func isSkippedDir(dir string) bool {
	base := path.Base(dir)
	isHidden := dir != "." && strings.HasPrefix(base, ".")
	return isHidden || slices.Contains(skippedDirs, dir) || slices.Contains(skippedDirs, base)
}
