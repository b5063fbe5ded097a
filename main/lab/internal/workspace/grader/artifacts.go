package grader

import (
	"bufio"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"6.824/main/internal/atomicfile"
)

// Artifacts are the files that failed tests leave behind: traces, replay files and HTML pages.
// Tests write them to a temporary directory, from which the grader moves them to the student's
// feedback folder.

// artifactPattern matches the names of artifacts, such as "TestBackup2B-seed7.html" or "died-123".
var artifactPattern = regexp.MustCompile(`-seed\d+\.(case|html|jsonl|faults\.jsonl)$|^died-\d+$`)

// savedArtifacts returns the artifacts that belong to the saved report for lab. The paths are
// relative to the feedback folder.
func (s *submission) savedArtifacts(lab string) []string {
	if s.savedReport(lab) == nil {
		return nil
	}
	var paths []string
	files, _ := os.ReadDir(filepath.Join(s.feedbackDir(), lab)) // The folder may not exist.
	for _, file := range files {
		if artifactPattern.MatchString(file.Name()) {
			paths = append(paths, filepath.Join(lab, file.Name()))
		}
	}
	return paths
}

// removeArtifacts deletes paths, which are relative to the feedback folder.
func (s *submission) removeArtifacts(paths []string) error {
	var errs []error
	for _, path := range paths {
		errs = append(errs, os.RemoveAll(filepath.Join(s.feedbackDir(), path)))
	}
	return errors.Join(errs...)
}

// savedArtifactPath returns the path that a temporary artifact gets when it is saved.
func (s *submission) savedArtifactPath(temporary string) string {
	return s.savedArtifactDir() + strings.TrimPrefix(temporary, s.artifactDir())
}

// saveArtifacts moves the new artifacts to where they are kept. In the feedback folder, it removes
// this machine's paths from their content.
func (a *attempt) saveArtifacts() error {
	if !a.movesArtifacts() {
		return nil
	}
	if _, err := os.Stat(a.artifactDir()); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	defer os.RemoveAll(a.artifactDir())

	replacer, dirMode := a.portablePaths(), fs.FileMode(0o755)
	if a.FeedbackRoot == "" { // The traces, which quote the code, go to a shared temporary folder.
		replacer, dirMode = a.savedArtifactPaths(), 0o700
	}
	return filepath.WalkDir(a.artifactDir(),
		func(path string, entry fs.DirEntry, err error) error {
			if err != nil || !entry.Type().IsRegular() {
				return err
			}
			dest := a.savedArtifactPath(path)
			if err := os.MkdirAll(filepath.Dir(dest), dirMode); err != nil {
				return err
			}
			return atomicfile.Replace(dest, func(w io.Writer) error {
				return copyWithReplacements(w, path, replacer)
			})
		})
}

// copyWithReplacements copies the file at path to w, and applies replacer to each line.
func copyWithReplacements(w io.Writer, path string, replacer *strings.Replacer) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()

	reader := bufio.NewReader(file)
	for {
		line, readErr := reader.ReadString('\n')
		if _, err := replacer.WriteString(w, line); err != nil {
			return err
		}
		if readErr == io.EOF {
			return nil
		}
		if readErr != nil {
			return readErr
		}
	}
}
