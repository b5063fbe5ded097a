package grader

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/grade/handin"
	"6.824/main/lab/internal/run/sandbox"
)

// A submission is one student's entry while it is being graded. It is built and run in a private
// copy, so that it cannot import other submissions or write log files into the original.
type submission struct {
	*Grader
	entry   handin.Entry
	scratch string       // temporary directory for the copy and the builds
	files   *handin.Copy // the copy, or nil if unpacking was refused
	digest  string       // hash of the copied files
	refusal error        // reason why unpacking was refused, or nil

	// These fields are nil if [Grader.Open] only builds the code.
	box     *sandbox.Box        // runs the tests
	results *grade.ClassResults // the grades of the other submissions
}

// unpack copies entry into a new temporary directory, which the caller must remove. The argument
// labs lists the labs to look for. A [handin.Refusal], such as for a damaged archive, is stored in
// the submission instead of being returned, since it belongs in the report.
func (g *Grader) unpack(
	ctx context.Context, entry handin.Entry, labs []string,
) (*submission, error) {
	if err := g.loadGoEnv(ctx); err != nil {
		return nil, err
	}
	scratch, err := makeScratchDir(g.Scratch)
	if err != nil {
		return nil, err
	}

	s := &submission{Grader: g, entry: entry, scratch: scratch}
	excluded := append([]string{g.Scratch, g.TraceDir}, g.Outputs...)
	s.files, err = handin.Unpack(ctx, entry, s.copyDir(), labs, excluded, g.ArchiveEncoding)
	if isError[*handin.Refusal](err) {
		s.refusal = err
		return s, nil
	}
	if err != nil {
		os.RemoveAll(scratch)
		return nil, err
	}
	s.digest = s.files.Digest()
	return s, nil
}

// makeScratchDir creates a directory in parent, and returns its path as child processes report it.
// That requires resolving symbolic links, since the path of the temporary directory on macOS
// contains one.
func makeScratchDir(parent string) (string, error) {
	dir, err := os.MkdirTemp(parent, "submission-")
	if err != nil {
		return "", err
	}
	dir, err = filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(dir)
}

// noLab is the lab name in the report of a submission in which no lab was found.
const noLab = ""

// labsToGrade returns the labs that get a report. The result is never empty, so that every
// submission appears in the gradebook.
func (s *submission) labsToGrade() []string {
	selected := s.Labs()
	var found []string
	for _, lab := range selected {
		if s.containsLab(lab) {
			found = append(found, lab)
		}
	}

	switch {
	case s.Lab == "" && slices.ContainsFunc(found, s.HasSuite):
		// No lab was requested by name, so skip those whose suites are not installed.
		return slices.DeleteFunc(found, func(lab string) bool { return !s.HasSuite(lab) })
	case len(found) > 0:
		return found
	case len(selected) == 1:
		return selected
	default:
		return []string{noLab}
	}
}

// containsLab reports whether the submission has code for lab.
func (s *submission) containsLab(lab string) bool {
	if s.refusal != nil {
		return false
	}
	code, err := s.files.Find(lab)
	return code != nil || err != nil // An error means that there are several versions.
}

// gradeAllLabs grades each lab and updates the feedback. If a lab cannot be graded, it returns the
// reports so far together with the error.
func (s *submission) gradeAllLabs(ctx context.Context) ([]*grade.Report, error) {
	labs := s.labsToGrade()
	for _, lab := range labs {
		if err := s.checkFeedbackOverwrite(lab); err != nil {
			return nil, fatalFlagError("-o", err)
		}
	}

	var reports []*grade.Report
	for _, lab := range labs {
		report, err := s.gradeLab(ctx, lab)
		if report != nil {
			reports = append(reports, report)
		}
		if err != nil && ctx.Err() != nil {
			return reports, err
		}
		if err != nil {
			// Earlier feedback on the same files is still valid, and better than none.
			isCurrent := func(saved *grade.Report) bool { return saved.Digest == s.digest }
			stale := slices.DeleteFunc(s.otherSavedReports(reports), isCurrent)
			return reports, errors.Join(err, s.removeFeedback(stale))
		}
	}
	if err := s.removeFeedback(s.otherSavedReports(reports)); err != nil {
		return nil, fatalFlagError("-o", err)
	}
	return reports, nil
}
