package grade

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"6.824/labgob/format"
	"6.824/labrpc/labtest/textfile"
	"6.824/main/lab/internal/sweep"
)

// Header is the first line of a file with the reports of a class. The reports follow, a line each.
type Header struct {
	Version     int      `json:"grades"`
	sweep.Share          // of the submissions
	Submissions []string `json:"submissions"` // of all shares
	Terms       string   `json:"terms"`       // seeds, limits and parts, the same for all shares
}

const version = 1

// Class is the result of a class, or of a share of it.
type Class struct {
	Path    string
	Header  Header
	Reports []*Report
}

// Has reports whether a submission has been graded in a lab.
func (c *Class) Has(submission, lab string) bool {
	return slices.ContainsFunc(c.Reports,
		func(r *Report) bool { return r.Submission == submission && r.Lab == lab })
}

// IsClass reports whether a file seems to have the reports of a class.
func IsClass(path string) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false // a pipe can be read only once
	}
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	lines := textfile.NewScanner(f, sweep.Limits)
	var first struct{ Grades int }
	return lines.Scan() && (bytes.HasPrefix(lines.Bytes(), []byte(`{"grades":`)) ||
		json.Unmarshal(lines.Bytes(), &first) == nil && first.Grades != 0)
}

// Read reads a file of reports. Its last line may be incomplete.
func Read(path string) (*Class, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	c := &Class{Path: path}
	lines := textfile.NewScanner(f, sweep.Limits)
	for lines.ScanRecord() {
		if c.Header.Version == 0 {
			if err := format.CheckJSON("grades", lines.Bytes(), "grades", version); err != nil {
				return nil, fmt.Errorf("%s: %w", path, err)
			}
			err = json.Unmarshal(lines.Bytes(), &c.Header)
			if err != nil || c.Header.Version != version {
				return nil, fmt.Errorf("%s: not a result file of lab grade", path)
			}
			continue
		}
		var r Report
		if err := json.Unmarshal(lines.Bytes(), &r); err != nil {
			return nil, fmt.Errorf("%s: line %d: %w", path, lines.Line(), err)
		}
		c.Reports = append(c.Reports, &r)
	}
	switch {
	case lines.Err() != nil:
		return nil, fmt.Errorf("%s: %w", path, lines.Err())
	case c.Header.Version != 0:
		return c, nil
	case IsClass(path):
		return nil, fmt.Errorf("%s: its first line is incomplete", path)
	}
	return nil, fmt.Errorf("%s: not a result file of lab grade", path)
}

// Open creates the file of a share, or continues the one that an interrupted run has left.
func Open(path string, h Header) (*Class, error) {
	h.Version = version
	info, err := os.Stat(path)
	if err == nil && !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a regular file", path)
	}
	if err == nil && info.Size() > 0 {
		old, err := Read(path)
		if err != nil {
			return nil, fmt.Errorf("won't overwrite %w", err)
		}
		if err := same(old.Header, h); err != nil || old.Header.Share != h.Share {
			return nil, fmt.Errorf("%s has other results; remove it or choose another name", path)
		}
		return old, old.rewrite()
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return nil, err
	}
	c := &Class{Path: path, Header: h}
	return c, c.rewrite()
}

// rewrite writes the whole file, without what a killed process has left of a line.
func (c *Class) rewrite() error {
	var b bytes.Buffer
	lines := json.NewEncoder(&b)
	err := lines.Encode(c.Header)
	for _, r := range c.Reports {
		err = errors.Join(err, lines.Encode(r))
	}
	return errors.Join(err, os.WriteFile(c.Path, b.Bytes(), 0o644))
}

// Add appends a report to the file, if there is one.
func (c *Class) Add(r *Report) error {
	c.Reports = append(c.Reports, r)
	if c.Path == "" {
		return nil
	}
	line, err := json.Marshal(r)
	if err != nil {
		return err
	}
	f, err := os.OpenFile(c.Path, os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = f.Write(append(line, '\n'))
	return errors.Join(err, f.Close())
}

// same returns an error unless two files are of one run.
func same(a, b Header) error {
	switch {
	case a.N != b.N:
		return fmt.Errorf("one has %d shares, the other %d", a.N, b.N)
	case !slices.Equal(a.Submissions, b.Submissions):
		return errors.New("different submissions")
	case a.Terms != b.Terms:
		return errors.New("different parts, seeds or limits")
	}
	return nil
}

// Merge returns the reports of all shares, by submission, and the submissions without one.
func Merge(all []*Class) (reports []*Report, missing []string, err error) {
	first := all[0]
	for i, c := range all {
		if err := same(first.Header, c.Header); err != nil {
			return nil, nil, fmt.Errorf("%s and %s are from different runs: %w", first.Path,
				c.Path, err)
		}
		for _, other := range all[:i] {
			if other.Header.I == c.Header.I {
				return nil, nil, fmt.Errorf("two files have share %s: %s and %s", c.Header.Share,
					other.Path, c.Path)
			}
		}
	}
	for _, name := range first.Header.Submissions {
		before := len(reports)
		for _, c := range all {
			for _, r := range c.Reports {
				if r.Submission == name {
					reports = append(reports, r)
				}
			}
		}
		if len(reports) == before {
			missing = append(missing, name)
		}
	}
	return reports, missing, nil
}
