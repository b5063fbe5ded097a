package grader

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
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

// reportFile returns the file of a lab's report in the feedback.
func (s *submission) reportFile(lab, extension string) string {
	if lab == "" {
		lab = "no-lab"
	}
	return filepath.Join(s.folder(), lab+extension)
}

// ReportFiles returns the reports that an entry's feedback may get.
func (g *Grader) ReportFiles(e handin.Entry) (files []outfile.Output) {
	s := submission{Grader: g, entry: e}
	for _, lab := range g.Labs() {
		if g.Feedback != "" && exists(s.folder()) {
			files = append(files, outfile.Output{Path: s.reportFile(lab, ".txt"), Mark: lab + " "},
				outfile.Output{Path: s.reportFile(lab, ".json"), Mark: `"lab"`})
		}
	}
	return files
}

// earlierReport returns the report of a lab that is in the feedback, nil if there is none.
func (s *submission) earlierReport(lab string) *grade.Report {
	var r grade.Report
	text, err := os.ReadFile(s.reportFile(lab, ".json"))
	if s.Feedback == "" || err != nil || json.Unmarshal(text, &r) != nil || r.Lab != lab ||
		r.Submission == "" {
		return nil
	}
	return &r
}

// checkFeedback returns an error if a lab's report would overwrite a file that is no report.
func (s *submission) checkFeedback(lab string) error {
	if s.Feedback == "" || s.earlierReport(lab) != nil {
		return nil
	}
	// A killed run may have left one of the two files, or a part of it.
	for _, kind := range [][2]string{{".txt", lab + " " + filepath.Base(s.entry.Name)},
		{".json", "{\n\t\"submission\":"}} {
		extension, beginning := kind[0], kind[1]
		text, _ := os.ReadFile(s.reportFile(lab, extension)) // there may be none
		if len(text) > 0 && !bytes.HasPrefix(text, []byte(beginning)) {
			return fmt.Errorf("won't overwrite %s: it is no report", s.reportFile(lab, extension))
		}
	}
	return nil
}

// clearOtherFeedback removes the feedback of the labs that have none of the given reports, unless
// grading has failed and that feedback is of the same content.
func (s *submission) clearOtherFeedback(reports []*grade.Report, failed bool) (err error) {
	for _, lab := range append(s.Labs(), "") {
		old := s.earlierReport(lab)
		fresh := slices.ContainsFunc(reports, func(r *grade.Report) bool { return r.Lab == lab })
		if old != nil && !fresh && !(failed && old.Digest == s.digest) {
			err = errors.Join(err, s.clearFeedback(lab))
		}
	}
	return err
}

// hasFeedback reports whether the feedback that is asked for exists, and is of these reports.
func (s *submission) hasFeedback(reports []*grade.Report) bool {
	return s.Feedback == "" || !slices.ContainsFunc(reports, func(r *grade.Report) bool {
		written := s.earlierReport(r.Lab)
		return written == nil || written.Hints != r.Hints ||
			written.Lang != r.Lang || written.Digest != r.Digest ||
			written.Points != r.Points || written.Of != r.Of
	})
}

// outdatedFeedback returns the folders that have a report of a lab that is to be graded, and
// belong to no entry. They stay, since they may be another class's, or have a teacher's notes.
func (g *Grader) outdatedFeedback(entries []handin.Entry) (outdated []string) {
	current := map[string]bool{}
	for _, e := range entries {
		if e.Ignored == "" {
			current[handin.Fold(e.Folder)] = true
		}
	}
	folders, _ := os.ReadDir(g.Feedback) // there may be none
	for _, f := range folders {
		old := submission{Grader: g, entry: handin.Entry{Folder: f.Name()}}
		has := func(lab string) bool { return exists(old.reportFile(lab, ".json")) }
		if !current[handin.Fold(f.Name())] && slices.ContainsFunc(append(g.Labs(), ""), has) {
			outdated = append(outdated, filepath.Join(g.Feedback, f.Name()))
		}
	}
	return outdated
}

var evidenceName = regexp.MustCompile(`-seed\d+\.(case|html|jsonl|faults\.jsonl)$|^died-\d+$`)

// clearFeedback removes what an earlier grade of a lab has left, and nothing else.
func (s *submission) clearFeedback(lab string) error {
	if s.earlierReport(lab) == nil {
		return nil
	}
	evidence := s.earlierEvidence(lab)
	return errors.Join(os.Remove(s.reportFile(lab, ".json")),
		os.RemoveAll(s.reportFile(lab, ".txt")), s.removeEvidence(evidence))
}

// earlierEvidence returns the evidence of a lab's report in the feedback, relative to its folder.
func (s *submission) earlierEvidence(lab string) (paths []string) {
	if s.earlierReport(lab) == nil {
		return nil
	}
	files, _ := os.ReadDir(filepath.Join(s.folder(), lab)) // there may be none
	for _, f := range files {
		if evidenceName.MatchString(f.Name()) {
			paths = append(paths, filepath.Join(lab, f.Name()))
		}
	}
	return paths
}

func (s *submission) removeEvidence(paths []string) (err error) {
	for _, path := range paths {
		err = errors.Join(err, os.RemoveAll(filepath.Join(s.folder(), path)))
	}
	return err
}

// writeFeedback writes the evidence, and the report as text and as JSON, in place of earlier ones.
// It removes nothing until the new report is whole.
func (a *attempt) writeFeedback(r *grade.Report) error {
	if a.Feedback == "" {
		return nil
	}
	if err := os.MkdirAll(a.folder(), 0o755); err != nil {
		return err
	}
	outdated := slices.DeleteFunc(a.earlierEvidence(a.lab),
		func(path string) bool { return exists(filepath.Join(a.evidence(), path)) })
	var text strings.Builder
	out := screen.Plain(&text)
	out.Words = zh.For(words.Language(r.Lang))
	r.Print(out)
	if strings.Contains(text.String(), " DIR") {
		fmt.Fprintf(out, "\n%s\n",
			out.Say("Run the commands in this folder, with that of your code for DIR."))
	}
	data, err := json.MarshalIndent(r, "", "\t")
	if err := errors.Join(err, a.copyEvidence()); err != nil {
		return err
	}
	if err := atomicfile.Save(a.reportFile(a.lab, ".txt"), []byte(text.String())); err != nil {
		return err
	}
	if err := atomicfile.Save(a.reportFile(a.lab, ".json"), append(data, '\n')); err != nil {
		return err
	}
	return a.removeEvidence(outdated)
}

// copyEvidence moves traces, cases and pages to the feedback, without this machine's paths.
func (a *attempt) copyEvidence() error {
	if _, err := os.Stat(a.evidence()); a.Feedback == "" || errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	defer os.RemoveAll(a.evidence())
	paths := a.portable()
	return filepath.WalkDir(a.evidence(), func(from string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		to := a.folder() + strings.TrimPrefix(from, a.evidence())
		if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
			return err
		}
		return atomicfile.Replace(to, func(w io.Writer) error { return rewrite(w, from, paths) })
	})
}

// rewrite copies a file line by line, with replacements.
func rewrite(w io.Writer, from string, r *strings.Replacer) error {
	f, err := os.Open(from)
	if err != nil {
		return err
	}
	defer f.Close()
	for lines := bufio.NewReader(f); err == nil; {
		var line string
		line, err = lines.ReadString('\n')
		if _, err := r.WriteString(w, line); err != nil {
			return err
		}
	}
	if err == io.EOF {
		return nil
	}
	return err
}
