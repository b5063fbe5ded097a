package grader

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// loadGoDirs asks the go command for GOROOT and GOMODCACHE, unless they are already known.
func (g *Grader) loadGoDirs(ctx context.Context) error {
	if g.goRoot != "" {
		return nil
	}
	output, err := g.Tool.Output(ctx, "env", "GOROOT", "GOMODCACHE")
	if err != nil {
		return err
	}
	root, modCache, ok := strings.Cut(output, "\n")
	if !ok {
		return fmt.Errorf("go env: no module cache beside %s", root)
	}
	g.goRoot = root
	g.goModCache = modCache
	return nil
}

// originalPath returns the absolute path of the folder or archive that was handed in. A submission
// that has no path of its own, such as one inside the zip file of a whole class, is represented by
// its name.
func (s *submission) originalPath() string {
	if s.entry.IsTransient {
		return absolutePath(s.entry.Name)
	}
	return absolutePath(s.entry.Path)
}

// copyDir returns the root of the submission's temporary copy.
func (s *submission) copyDir() string { return filepath.Join(s.scratch, "handin") }

// codeDir returns the directory of the lab's module or repository within the copy.
func (a *attempt) codeDir() string { return filepath.Join(a.copyDir(), a.code.Dir) }

// feedbackDir returns the absolute path of the student's feedback folder.
func (s *submission) feedbackDir() string {
	return absolutePath(filepath.Join(s.FeedbackRoot, s.entry.FeedbackDir))
}

// artifactDir returns the directory to which failed tests write traces, replay files and pages. If
// there is a feedback folder, this directory is temporary, and the files are later moved to the
// feedback folder.
func (s *submission) artifactDir() string {
	if s.FeedbackRoot == "" {
		return filepath.Join(s.TraceDir, s.entry.FeedbackDir)
	}
	return filepath.Join(s.scratch, "evidence")
}

// absolutePath is like [filepath.Abs], but returns path unchanged after an error.
func absolutePath(path string) string {
	if abs, err := filepath.Abs(path); err == nil {
		return abs
	}
	return path
}

// resolvePath interprets path relative to dir, unless it is absolute.
func resolvePath(dir, path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(dir, path)
}

func pathExists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
