package handout

import (
	"maps"
	"os"
	"path/filepath"
	"strings"

	"6.824/main/lab/internal/build/bundle"
	"6.824/main/lab/internal/build/course"
)

// A solutionCopy is a student's solution of an earlier lab that has been copied into the module of
// a later lab. Two metadata files in its directory protect the student's work from being
// overwritten when the solution is copied again.
type solutionCopy struct {
	dir   string
	files bundle.Files // the code as it was read from dir, without the metadata files
}

const (
	// checksumFile holds the checksum of the code at the time of copying, to detect later edits.
	checksumFile = ".copied"

	// originFile holds an [origin]: a module path, followed by editedSuffix if hasEdits is true.
	originFile   = ".from"
	editedSuffix = " (edited)"
)

// An origin records where a solution was copied from.
type origin struct {
	modulePath string

	// hasEdits is true if the code was taken from another copy that had been edited. The module in
	// which the student first solved the lab may lack those edits.
	hasEdits bool
}

// solutionDir returns the directory in which a module keeps its copy of the solution of lab.
func solutionDir(moduleDir, lab string) string {
	return filepath.Join(moduleDir, course.EarlierLabsDir, lab)
}

// readSolutionCopy reads the copy in dir. If dir does not exist, the result has no files.
func readSolutionCopy(dir string) (*solutionCopy, error) {
	files, err := readCode(dir)
	if err != nil {
		return nil, err
	}
	return &solutionCopy{dir: dir, files: files}, nil
}

// isEdited reports whether the code has changed since it was copied. Running gofmt is not an edit.
func (c *solutionCopy) isEdited() bool {
	if len(c.files) == 0 {
		return false
	}
	contents, err := os.ReadFile(filepath.Join(c.dir, checksumFile))
	if err != nil {
		return true // without a checksum, assume edits so that none are overwritten
	}
	// The stored checksum is normally that of the formatted files, but earlier releases computed
	// it without formatting. Accept either.
	stored := string(contents)
	return stored != checksum(formatFiles(c.files)) && stored != checksum(c.files)
}

// readOrigin returns the origin of the copy, or the zero value if none is recorded.
func (c *solutionCopy) readOrigin() origin {
	contents, err := os.ReadFile(filepath.Join(c.dir, originFile))
	if err != nil {
		return origin{}
	}
	modulePath, hasEdits := strings.CutSuffix(string(contents), editedSuffix)
	return origin{modulePath: modulePath, hasEdits: hasEdits}
}

// overwrite replaces the copy on disk with code, and records the code's checksum and origin.
func (c *solutionCopy) overwrite(code bundle.Files, source origin) error {
	originText := source.modulePath
	if source.hasEdits {
		originText += editedSuffix
	}
	files := maps.Clone(code)
	files[checksumFile] = []byte(checksum(formatFiles(code)))
	files[originFile] = []byte(originText)
	return updateFiles(c.dir, c.files, files)
}

// redirectImports applies redirects, pairs of old and new import paths, to the copy on disk. An
// edited copy keeps its outdated checksum, so that it still counts as edited afterwards.
func (c *solutionCopy) redirectImports(redirects []string) error {
	files := replaceInGoFiles(c.files, redirects)
	if !c.isEdited() {
		files[checksumFile] = []byte(checksum(formatFiles(files)))
	}
	return updateFiles(c.dir, c.files, files)
}
