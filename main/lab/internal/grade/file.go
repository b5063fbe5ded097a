package grade

import (
	"bytes"
	"cmp"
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

// Header is the first line of a file with the reports of a class. The reports follow, a line each.
type Header struct {
	Version     int        `json:"grades"`
	sweep.Share            // of the submissions
	Submissions []string   `json:"submissions"` // of all shares
	Terms       string     `json:"terms"`       // seeds, limits and parts, the same for all shares
	Ignored     []Ungraded `json:"ignored,omitempty"`

	Senders map[string]handin.Sender `json:"senders,omitempty"` // see [Gradebook.Senders]
}

const version = 1

// Class is the result of a class, or of a share of it.
type Class struct {
	Path    string
	Header  Header
	Reports []*Report
}

// Of returns the reports of a submission, one per lab.
func (c *Class) Of(submission string) (all []*Report) {
	for _, r := range c.Reports {
		if r.Submission == submission {
			all = append(all, r)
		}
	}
	return all
}

// Own returns the submissions of the header's share.
func (h Header) Own() []string {
	first, n := h.Share.Of(0, len(h.Submissions), 0)
	return h.Submissions[first:][:n]
}

// folder returns the folder of the class.
func (h Header) folder() string {
	if len(h.Submissions) == 0 {
		return ""
	}
	return filepath.Dir(h.Submissions[0])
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
		(json.Unmarshal(lines.Bytes(), &first) == nil && first.Grades != 0))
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
			if err != nil || c.Header.Version != version || c.Header.I < 1 ||
				c.Header.I > c.Header.N {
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

// Open creates the file of a share, or continues that of an earlier run on the same terms.
// Submissions may have come and gone since.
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
		if o := old.Header; o.Terms != h.Terms || o.Share != h.Share || o.folder() != h.folder() {
			return nil, fmt.Errorf("%s has other results (%s); remove it or choose another name",
				path, difference(o, h))
		}
		old.Header = h
		return old, old.rewrite()
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return nil, err
	}
	c := &Class{Path: path, Header: h}
	return c, c.rewrite()
}

// difference names the settings in which two runs differ.
func difference(old, now Header) string {
	settings := func(h Header) []string {
		return append(strings.Fields(h.Terms), "shard="+h.Share.String(), "class="+h.folder())
	}
	only := func(a, b Header) string {
		shared := func(s string) bool { return slices.Contains(settings(b), s) }
		return cmp.Or(strings.Join(slices.DeleteFunc(settings(a), shared), " "), "the default")
	}
	return fmt.Sprintf("it has %s, this run %s", only(old, now), only(now, old))
}

// rewrite replaces the file, if there is one.
func (c *Class) rewrite() error {
	if c.Path == "" {
		return nil
	}
	return atomicfile.Replace(c.Path, func(w io.Writer) error {
		return errors.Join(json.NewEncoder(w).Encode(c.Header), WriteJSON(w, c.Reports))
	})
}

// WriteJSON writes a line per report.
func WriteJSON(w io.Writer, reports []*Report) error {
	lines := json.NewEncoder(w)
	for _, r := range reports {
		if err := lines.Encode(r); err != nil {
			return err
		}
	}
	return nil
}

// Set replaces the reports of a submission, also in the file: all of them or, after a crash, none.
func (c *Class) Set(submission string, reports ...*Report) error {
	before := len(c.Reports)
	c.Reports = slices.DeleteFunc(c.Reports,
		func(r *Report) bool { return r.Submission == submission })
	replaces := len(c.Reports) < before
	c.Reports = append(c.Reports, reports...)
	if replaces || len(reports) > 1 || c.Path == "" {
		return c.rewrite()
	}
	f, err := os.OpenFile(c.Path, os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	return errors.Join(WriteJSON(f, reports), f.Close())
}

// same returns an error unless two files are of one run.
func same(a, b Header) error {
	switch {
	case a.N != b.N:
		return fmt.Errorf("one has %d shares, the other %d", a.N, b.N)
	case !slices.Equal(a.Submissions, b.Submissions):
		return errors.New("different submissions; run each share again")
	case a.Terms != b.Terms:
		return errors.New("different parts, seeds or limits")
	}
	return nil
}

// Merge returns the reports of all shares, by submission, and the submissions without one.
func Merge(all []*Class) (b Gradebook, err error) {
	first := all[0]
	ledger := map[string]float64{}
	for i, c := range all {
		if err := same(first.Header, c.Header); err != nil {
			return b, fmt.Errorf("%s and %s are from different runs: %w", first.Path,
				c.Path, err)
		}
		if !c.ledgersAgree(ledger) {
			return b, fmt.Errorf("%s has grades of pow by other parts; run each share again",
				c.Path)
		}
		for _, other := range all[:i] {
			if other.Header.I == c.Header.I {
				return b, fmt.Errorf("two files have share %s: %s and %s", c.Header.Share,
					other.Path, c.Path)
			}
		}
	}
	// A late submission can move other submissions into another share. This share keeps the
	// reports that it has made for them.
	reports := map[string][]*Report{}
	for _, c := range all {
		for _, name := range c.Header.Own() {
			reports[name] = c.Of(name)
		}
	}
	b.Ignored, b.Senders = first.Header.Ignored, first.Header.Senders
	for _, name := range first.Header.Submissions {
		b.Reports = append(b.Reports, reports[name]...)
		if reports[name] == nil {
			b.Missing = append(b.Missing, Ungraded{name, "not graded yet"})
		}
	}
	return b, nil
}
