package grader

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/words"
	"6.824/main/internal/atomicfile"
	"6.824/main/internal/outfile"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/grade/handin"
	"6.824/main/lab/internal/lang/zh"
)

// Each student has a feedback folder. For every lab it contains the report as text and as JSON,
// and a subfolder of artifacts, which are the traces, replay files and HTML pages of failures:
//
//	ann/raft.txt
//	ann/raft.json
//	ann/raft/TestBackup2B-seed7.html

// reportPath returns the path of the report for lab with the given extension.
func (s *submission) reportPath(lab, extension string) string {
	if lab == noLab {
		lab = "no-lab"
	}
	return filepath.Join(s.feedbackDir(), lab+extension)
}

// ReportFiles returns the report files that grading entry may overwrite. Each has a Mark, a string
// by which an existing file is recognized as a report. There are none if the entry has no feedback
// folder yet.
func (g *Grader) ReportFiles(entry handin.Entry) []outfile.Output {
	s := submission{Grader: g, entry: entry}
	if g.FeedbackRoot == "" || !pathExists(s.feedbackDir()) {
		return nil
	}
	var files []outfile.Output
	for _, lab := range g.Labs() {
		files = append(files,
			outfile.Output{Path: s.reportPath(lab, ".txt"), Mark: lab + " "},
			outfile.Output{Path: s.reportPath(lab, ".json"), Mark: `"lab"`})
	}
	return files
}

// savedReport reads the report for lab from the feedback. It returns nil if there is no valid one.
func (s *submission) savedReport(lab string) *grade.Report {
	if s.FeedbackRoot == "" {
		return nil
	}
	data, err := os.ReadFile(s.reportPath(lab, ".json"))
	if err != nil {
		return nil
	}
	var report grade.Report
	err = json.Unmarshal(data, &report)
	if err != nil || report.Lab != lab || report.Submission == "" {
		return nil
	}
	return &report
}

// otherSavedReports returns the reports in the feedback folder for the labs that are selected for
// grading but have no entry in reports.
func (s *submission) otherSavedReports(reports []*grade.Report) []*grade.Report {
	var others []*grade.Report
	for _, lab := range append(s.Labs(), noLab) {
		if slices.ContainsFunc(reports, func(r *grade.Report) bool { return r.Lab == lab }) {
			continue
		}
		if saved := s.savedReport(lab); saved != nil {
			others = append(others, saved)
		}
	}
	return others
}

// isFeedbackCurrent reports whether the saved feedback matches reports. It returns true if
// feedback is disabled.
func (s *submission) isFeedbackCurrent(reports []*grade.Report) bool {
	if s.FeedbackRoot == "" {
		return true
	}
	for _, report := range reports {
		saved := s.savedReport(report.Lab)
		if saved == nil || saved.Digest != report.Digest {
			return false
		}
		sameWording := saved.Hints == report.Hints && saved.Lang == report.Lang
		samePoints := saved.Points == report.Points && saved.MaxPoints == report.MaxPoints
		if !sameWording || !samePoints || saved.Runtime != report.Runtime {
			return false
		}
	}
	return true
}

// checkFeedbackOverwrite returns an error if the report for lab would replace an unrelated file.
func (s *submission) checkFeedbackOverwrite(lab string) error {
	if s.FeedbackRoot == "" || s.savedReport(lab) != nil {
		return nil
	}
	// A run that was killed may have left only one of the two files, or a truncated one.
	title := lab + " " + filepath.Base(s.entry.Name)
	if err := checkReportPrefix(s.reportPath(lab, ".txt"), title); err != nil {
		return err
	}
	return checkReportPrefix(s.reportPath(lab, ".json"), "{\n\t\"submission\":")
}

// checkReportPrefix returns an error if the file has content that does not begin with prefix.
func checkReportPrefix(path, prefix string) error {
	data, _ := os.ReadFile(path) // A missing file is treated as empty.
	if len(data) > 0 && !bytes.HasPrefix(data, []byte(prefix)) {
		return fmt.Errorf("won't overwrite %s: it is no report", path)
	}
	return nil
}

// findOrphanedFeedback returns the feedback folders that have a report for a selected lab, but
// belong to none of entries. They are never removed, because they may belong to another class or
// contain a teacher's notes.
func (g *Grader) findOrphanedFeedback(entries []handin.Entry) []string {
	inUse := map[string]bool{}
	for _, entry := range entries {
		if entry.IgnoreReason == "" {
			inUse[handin.FoldName(entry.FeedbackDir)] = true
		}
	}

	var orphaned []string
	labs := append(g.Labs(), noLab)
	folders, _ := os.ReadDir(g.FeedbackRoot) // The directory may not exist yet.
	for _, folder := range folders {
		if inUse[handin.FoldName(folder.Name())] {
			continue
		}
		former := submission{Grader: g, entry: handin.Entry{FeedbackDir: folder.Name()}}
		hasReport := func(lab string) bool { return pathExists(former.reportPath(lab, ".json")) }
		if slices.ContainsFunc(labs, hasReport) {
			orphaned = append(orphaned, filepath.Join(g.FeedbackRoot, folder.Name()))
		}
	}
	return orphaned
}

// removeFeedback deletes saved reports and their artifacts. It leaves all other files alone.
func (s *submission) removeFeedback(reports []*grade.Report) error {
	var errs []error
	for _, report := range reports {
		artifacts := s.savedArtifacts(report.Lab)
		errs = append(errs,
			os.Remove(s.reportPath(report.Lab, ".json")),
			os.RemoveAll(s.reportPath(report.Lab, ".txt")),
			s.removeArtifacts(artifacts))
	}
	return errors.Join(errs...)
}

// writeFeedback replaces the lab's feedback with report and its artifacts. It removes old
// artifacts only after the new feedback is complete.
func (a *attempt) writeFeedback(report *grade.Report) error {
	if err := os.MkdirAll(a.feedbackDir(), 0o755); err != nil {
		return err
	}
	data, err := json.MarshalIndent(report, "", "\t")
	if err != nil {
		return err
	}
	obsolete := slices.DeleteFunc(a.savedArtifacts(a.lab), func(path string) bool {
		return pathExists(filepath.Join(a.artifactDir(), path))
	})

	if err := a.saveArtifacts(); err != nil {
		return err
	}
	if err := atomicfile.Save(a.reportPath(a.lab, ".txt"), feedbackText(report)); err != nil {
		return err
	}
	if err := atomicfile.Save(a.reportPath(a.lab, ".json"), append(data, '\n')); err != nil {
		return err
	}
	return a.removeArtifacts(obsolete)
}

// feedbackText renders report in its language, and explains the placeholder DIR, which stands for
// the student's code directory, if a command uses it.
func feedbackText(report *grade.Report) []byte {
	var text bytes.Buffer
	out := screen.Plain(&text)
	out.Words = zh.For(words.Language(report.Lang))
	report.Print(out)
	if strings.Contains(text.String(), " DIR") {
		fmt.Fprintf(out, "\n%s\n",
			out.Say("Run the commands in this folder, with that of your code for DIR."))
	}
	return text.Bytes()
}
