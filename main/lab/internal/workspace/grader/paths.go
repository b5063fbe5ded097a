package grader

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// loadGoEnv asks the go command for its directories and version, unless they are already known.
func (g *Grader) loadGoEnv(ctx context.Context) error {
	if g.goRoot != "" {
		return nil
	}
	output, err := g.Tool.Output(ctx, "env", "GOROOT", "GOMODCACHE", "GOVERSION")
	if err != nil {
		return err
	}
	values := strings.Split(output, "\n")
	if len(values) != 3 {
		return fmt.Errorf("go env: unexpected output %q", output)
	}
	g.goRoot, g.goModCache, g.goVersion = values[0], values[1], values[2]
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

// savedArtifactDir returns the directory that keeps the traces, replay files and pages of failed
// tests.
func (s *submission) savedArtifactDir() string {
	if s.FeedbackRoot == "" {
		return filepath.Join(s.TraceDir, s.entry.FeedbackDir)
	}
	return s.feedbackDir()
}

// movesArtifacts reports whether tests write their artifacts to a temporary directory, from which
// they are later moved to [submission.savedArtifactDir].
func (s *submission) movesArtifacts() bool { return s.FeedbackRoot != "" || s.box.Contains() }

// artifactDir returns the directory to which failed tests write traces, replay files and pages.
func (s *submission) artifactDir() string {
	if !s.movesArtifacts() {
		return s.savedArtifactDir()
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
