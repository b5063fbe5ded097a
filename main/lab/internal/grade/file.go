package grade

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"6.824/labgob/format"
	"6.824/labrpc/labtest/textfile"
	"6.824/main/internal/atomicfile"
	"6.824/main/lab/internal/grade/handin"
	"6.824/main/lab/internal/run/sweep"
)

// A result file stores the grades of a class as JSON lines: a [Header], followed by one [Report]
// per line. Several machines can split a class. Each then grades one share of the submissions and
// writes its own file.

// fileVersion is the version of the file format.
const fileVersion = 1

// Header is the first line of a result file.
type Header struct {
	Version int `json:"grades"`
	// Share identifies the portion of Submissions that this file covers, such as the second of
	// four.
	sweep.Share
	// Submissions lists the submissions of the whole class.
	Submissions []string `json:"submissions"`
	// Settings encodes the scheme, seeds and limits as space-separated pairs, such as "seeds=10".
	// It is the same in all shares.
	Settings string `json:"terms"`
	// Ignored lists the entries of the class's folder that are not submissions.
	Ignored []UngradedEntry `json:"ignored,omitempty"`
	// Senders maps each submission that was exported from Canvas or Moodle to its uploader.
	Senders map[string]handin.Sender `json:"senders,omitempty"`
}

// SubmissionsInShare returns the submissions that belong to the header's share.
func (h Header) SubmissionsInShare() []string {
	const firstIndex, noRotation = 0, 0
	first, count := h.Share.Portion(firstIndex, len(h.Submissions), noRotation)
	return h.Submissions[first:][:count]
}

// classDir returns the directory that contains the submissions, or "" if there are none.
func (h Header) classDir() string {
	if len(h.Submissions) == 0 {
		return ""
	}
	return filepath.Dir(h.Submissions[0])
}

// ClassResults holds the content of a result file.
type ClassResults struct {
	Path    string // path of the file, or "" if the results are only kept in memory
	Header  Header
	Reports []*Report
}

// ReportsOf returns the reports of a submission, one per lab.
func (c *ClassResults) ReportsOf(submission string) []*Report {
	var reports []*Report
	for _, report := range c.Reports {
		if report.Submission == submission {
			reports = append(reports, report)
		}
	}
	return reports
}

// IsResultFile reports whether the file at path begins like a result file, even a truncated one.
func IsResultFile(path string) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false // Reading from a pipe would consume its data.
	}
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()

	lines := textfile.NewScanner(file, sweep.Limits)
	if !lines.Scan() {
		return false
	}
	if bytes.HasPrefix(lines.Bytes(), []byte(`{"grades":`)) {
		return true
	}
	// Another tool may have reformatted the header, so decode its version field, "grades".
	var header struct{ Grades int }
	err = json.Unmarshal(lines.Bytes(), &header)
	return err == nil && header.Grades != 0
}

var errNotResultFile = errors.New("not a result file of lab grade")

// Read reads a result file. It ignores an incomplete last line, which a crash may leave behind.
func Read(path string) (*ClassResults, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()

	class := &ClassResults{Path: path}
	if err := class.parse(textfile.NewScanner(file, sweep.Limits)); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return class, nil
}

// parse reads the header and the reports from lines.
func (c *ClassResults) parse(lines *textfile.Scanner) error {
	if !lines.ScanRecord() {
		if err := lines.Err(); err != nil {
			return err
		}
		if IsResultFile(c.Path) {
			return errors.New("its first line is incomplete")
		}
		return errNotResultFile
	}
	if err := c.Header.parse(lines.Bytes()); err != nil {
		return err
	}

	for lines.ScanRecord() {
		var report Report
		if err := json.Unmarshal(lines.Bytes(), &report); err != nil {
			return fmt.Errorf("line %d: %w", lines.Line(), err)
		}
		c.Reports = append(c.Reports, &report)
	}
	return lines.Err()
}

// parse decodes and validates the first line of a result file.
func (h *Header) parse(line []byte) error {
	if err := format.CheckJSON("grades", line, "grades", fileVersion); err != nil {
		return err
	}
	if err := json.Unmarshal(line, h); err != nil {
		return errNotResultFile
	}
	if h.Version != fileVersion || h.Share.Index < 1 || h.Share.Index > h.Share.Count {
		return errNotResultFile
	}
	return nil
}

// Open creates a result file, or resumes the file of an earlier run with the same settings. The
// list of submissions may have changed since that run.
func Open(path string, header Header) (*ClassResults, error) {
	header.Version = fileVersion
	if info, err := os.Stat(path); err == nil {
		if !info.Mode().IsRegular() {
			return nil, fmt.Errorf("%s is not a regular file", path)
		}
		if info.Size() > 0 {
			return resume(path, header)
		}
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return nil, err
	}
	class := &ClassResults{Path: path, Header: header}
	return class, class.saveAll()
}

// resume reads an existing result file and replaces its header, provided that the settings match.
func resume(path string, header Header) (*ClassResults, error) {
	class, err := Read(path)
	if err != nil {
		return nil, fmt.Errorf("won't overwrite %w", err)
	}
	stored := class.Header
	settingsMatch := stored.Settings == header.Settings &&
		stored.Share == header.Share &&
		stored.classDir() == header.classDir()
	if !settingsMatch {
		return nil, fmt.Errorf(
			"%s has other results (it has %s, this run %s); remove it or choose another name",
			path, stored.settingsNotIn(header), header.settingsNotIn(stored))
	}
	class.Header = header
	return class, class.saveAll()
}

// settingsNotIn formats the settings in which h differs from other, for an error message.
func (h Header) settingsNotIn(other Header) string {
	different := slices.DeleteFunc(h.settingPairs(), func(pair string) bool {
		return slices.Contains(other.settingPairs(), pair)
	})
	if len(different) == 0 {
		return "the default"
	}
	return strings.Join(different, " ")
}

// settingPairs returns the settings that a resumed run must keep, each in the form "name=value".
func (h Header) settingPairs() []string {
	return append(strings.Fields(h.Settings), "shard="+h.Share.String(), "class="+h.classDir())
}

// Set replaces the reports of a submission, in memory and in the file. After a crash, the file
// contains either all of the new reports or none of them.
func (c *ClassResults) Set(submission string, reports ...*Report) error {
	hadReports := len(c.ReportsOf(submission)) > 0
	c.Reports = slices.DeleteFunc(c.Reports, func(report *Report) bool {
		return report.Submission == submission
	})
	c.Reports = append(c.Reports, reports...)
	if hadReports || len(reports) > 1 || c.Path == "" {
		return c.saveAll()
	}

	// Appending a single line is safe, because Read ignores it if it is incomplete.
	file, err := os.OpenFile(c.Path, os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	err = WriteJSON(file, reports)
	return errors.Join(err, file.Close())
}

// saveAll atomically replaces the whole file. It does nothing if there is no file.
func (c *ClassResults) saveAll() error {
	if c.Path == "" {
		return nil
	}
	return atomicfile.Replace(c.Path, func(w io.Writer) error {
		return errors.Join(json.NewEncoder(w).Encode(c.Header), WriteJSON(w, c.Reports))
	})
}

// WriteJSON writes each report as one line of JSON.
func WriteJSON(w io.Writer, reports []*Report) error {
	encoder := json.NewEncoder(w)
	for _, report := range reports {
		if err := encoder.Encode(report); err != nil {
			return err
		}
	}
	return nil
}
