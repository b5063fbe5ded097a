package sweep

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"github.com/google/go-cmp/cmp"

	"6.824/labgob/format"
	"6.824/labgob/wal/inuse"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/textfile"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// version of the file format, given in the first line.
const version = 1

// Limits bounds a result file.
var Limits = textfile.Limits{Line: 64 << 20, File: 1 << 30}

// Unfinished is the suffix of a result file whose share is not done yet.
const Unfinished = ".part"

// Header is the first line of a result file. It describes the run.
type Header struct {
	Version int `json:"sweep"`
	Share
	Race      bool           `json:"race,omitempty"`
	Suites    []Suite        `json:"suites"`
	Scenarios []Scenario     `json:"scenarios"`
	Skipped   []testbin.Skip `json:"skipped,omitempty"`
	Gaps      []string       `json:"gaps,omitempty"`   // what the run leaves out of the course
	Broken    []string       `json:"broken,omitempty"` // labs that are begun, but do not build
	Began     time.Time      `json:"began,omitzero"`   // when the file was created
}

// Suite is a package whose scenarios run.
type Suite struct {
	Package string `json:"package"`
	Code    string `json:"code"`             // fingerprint of its source
	Dir     string `json:"dir,omitempty"`    // where the code under test was
	Stalls  bool   `json:"stalls,omitempty"` // the flag -stalls
}

// Scenario is a scenario with the seeds of all shares.
type Scenario struct {
	testbin.Scenario
	Without []contract.Part `json:"without,omitempty"` // see [testbin.Binary]
	Added   string          `json:"inject,omitempty"`
	Package string          `json:"package"`
	First   int64           `json:"first"`
	Total   int             `json:"total"`
}

// job returns a share of the scenario, which is the turn-th of the run.
func (sc Scenario) job(share Share, turn int, race bool) runner.Job {
	first, seeds := share.Of(sc.First, sc.Total, turn)
	return runner.Job{Binary: testbin.Binary{Package: sc.Package, Race: race, Without: sc.Without,
		Added: sc.Added},
		Scenario: sc.Scenario, First: first, Seeds: seeds}
}

// Jobs returns the share's jobs; binaries are by package.
func (h Header) Jobs(binaries map[string]testbin.Binary) []runner.Job {
	var jobs []runner.Job
	for i, sc := range h.Scenarios {
		job := sc.job(h.Share, i, h.Race)
		job.Binary = binaries[sc.Package]
		jobs = append(jobs, job)
	}
	return jobs
}

// line is any later line of a result file: a finished part of a scenario's seeds or, at the end,
// the scenarios that were stopped early.
type line struct {
	Scenario int          `json:"scenario"`
	Part     *runner.Part `json:"part,omitempty"`
	Complete bool         `json:"complete,omitempty"`
	Stopped  []int        `json:"stopped,omitempty"`
}

// Results is the content of a result file.
type Results struct {
	Path     string
	Header   Header
	Parts    [][]runner.Part // per scenario
	Stopped  []int           // scenarios that were stopped early, because of their failures
	Complete bool            // the share is done
	text     []byte          // the lines of the header and the parts, as this package writes them
}

// Read reads a result file. It ignores an incomplete last line, which a killed process may leave.
func Read(path string) (*Results, error) {
	if info, err := os.Stat(path); err == nil && info.Mode()&fs.ModeDevice != 0 {
		return nil, fmt.Errorf("%s is a device, not a result file", path) // it may never end
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	r := &Results{Path: path}
	if err := r.parse(textfile.NewScanner(file, Limits)); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return r, nil
}

func (r *Results) parse(lines *textfile.Scanner) error {
	for lines.ScanRecord() {
		if err := r.line(lines.Line(), lines.Bytes()); err != nil {
			return err
		}
		if !r.Complete {
			r.text = append(append(r.text, lines.Bytes()...), '\n')
		}
	}
	if lines.Err() == nil && r.Header.Version == 0 {
		return errors.New("not a result file of lab run -shard")
	}
	return lines.Err()
}

func (r *Results) line(n int, text []byte) error {
	if r.Header.Version == 0 {
		if err := format.CheckJSON("result file", text, "sweep", version); err != nil {
			return err
		}
		if json.Unmarshal(text, &r.Header) != nil || r.Header.Version < 1 || r.Header.N < 1 {
			return errors.New("not a result file of lab run -shard")
		}
		r.Parts = make([][]runner.Part, len(r.Header.Scenarios))
		return nil
	}
	var l line
	if err := json.Unmarshal(text, &l); err != nil {
		return fmt.Errorf("line %d: %w", n, err)
	}
	switch {
	case r.Complete:
		return fmt.Errorf("line %d: more data after the end", n)
	case l.Complete:
		r.Complete, r.Stopped = true, l.Stopped
		return nil
	case l.Part == nil || l.Scenario < 0 || l.Scenario >= len(r.Parts):
		return fmt.Errorf("line %d: no such scenario", n)
	}
	sc := r.Header.Scenarios[l.Scenario]
	if err := fits(*l.Part, r.Parts[l.Scenario],
		sc.job(r.Header.Share, l.Scenario, false)); err != nil {
		return fmt.Errorf("line %d: %s/%s: %w", n, sc.Suite, sc.Name, err)
	}
	r.Parts[l.Scenario] = append(r.Parts[l.Scenario], *l.Part)
	return nil
}

// fits returns an error if a part is outside the job or overlaps another part.
func fits(p runner.Part, others []runner.Part, job runner.Job) error {
	end := p.From + int64(p.Done)
	if p.Done < 1 || p.From < job.First || end > job.First+int64(job.Seeds) {
		return fmt.Errorf("seeds %d to %d are not in this share", p.From, end-1)
	}
	for _, o := range others {
		if p.From < o.From+int64(o.Done) && o.From < end {
			return fmt.Errorf("duplicate seeds, from %d on", max(p.From, o.From))
		}
	}
	return nil
}

// Check returns an error if no result file can be written to path: before a run spends hours on
// it.
func Check(path string) error {
	for _, name := range []string{path, path + Unfinished} {
		switch info, err := os.Stat(name); {
		case err != nil: // there is no file, or MkdirAll explains it better
		case info.IsDir():
			return fmt.Errorf("%s is a directory", name)
		case !info.Mode().IsRegular():
			return fmt.Errorf("%s is not a regular file", name)
		case info.Size() > 0:
			if _, err := Read(name); errors.Is(err, format.ErrNewer) || err != nil && !torn(name) {
				return fmt.Errorf("won't overwrite %w", err)
			}
		}
	}
	dir := filepath.Dir(path)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	probe, err := os.CreateTemp(dir, ".lab-*")
	if err != nil {
		return err
	}
	probe.Close()
	return os.Remove(probe.Name())
}

// torn reports whether a process was killed while it wrote the first line.
func torn(path string) bool {
	if info, err := os.Stat(path); err != nil || info.Size() > int64(Limits.Line) {
		return false
	}
	text, err := os.ReadFile(path)
	return err == nil && bytes.HasPrefix(text, []byte(`{"sweep":`)) &&
		!bytes.ContainsAny(text, "\r\n") && !json.Valid(text)
}

// File is a result file that is being written. Its name ends in [Unfinished] until it is complete.
type File struct {
	Results
	file *os.File // nil if it was complete from the start
}

// ErrBusy means that another task is running the same share of the same run.
var ErrBusy = errors.New("another process is writing it")

// Open creates the result file of a share, or continues one that a killed task left behind, whose
// finished parts are then in its Results. It never overwrites the results of another run.
func Open(path string, h Header) (*File, error) {
	h.Version = version
	if err := Check(path); err != nil {
		return nil, err
	}
	if old, err := Read(path); err == nil {
		if err := old.continues(h); err != nil {
			return nil, err
		}
		if old.Complete {
			return &File{Results: *old}, nil
		}
	}
	part := path + Unfinished
	file, err := os.OpenFile(part, os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return nil, err
	}
	f := &File{file: file}
	if err := f.begin(part, h); err != nil {
		file.Close()
		// Another task for this share may have just finished.
		if done, _ := Read(path); done != nil && done.Complete && done.continues(h) == nil {
			return &File{Results: *done}, nil
		}
		return nil, err
	}
	f.Path = path
	return f, nil
}

func (f *File) begin(part string, h Header) error {
	if err := lock(f.file); err != nil {
		if old, unreadable := Read(part); unreadable == nil && old.continues(h) != nil {
			return old.continues(h)
		}
		return fmt.Errorf("%s: %w: %w", part, ErrBusy, err)
	}
	// The process that held the lock may have renamed the file.
	mine, err := f.file.Stat()
	if err != nil {
		return err
	}
	if there, err := os.Stat(part); err != nil || !os.SameFile(mine, there) {
		return fmt.Errorf("%s: another process has just completed it", part)
	}
	if old, err := Read(part); err == nil {
		if err := old.continues(h); err != nil {
			return err
		}
		f.Results = *old
		f.Complete = false // until it has its final name
		return f.normalize()
	}
	f.Results = Results{Header: h, Parts: make([][]runner.Part, len(h.Scenarios))}
	if err := f.truncate(0); err != nil {
		return err
	}
	return f.write(h)
}

// normalize prepares the file for more lines: it drops an incomplete line, and undoes what an
// editor did to the encoding. It rewrites only from the first byte that differs.
func (f *File) normalize() error {
	stored := make([]byte, len(f.text))
	n, err := f.file.ReadAt(stored, 0)
	if err != nil && err != io.EOF {
		return err
	}
	same := 0
	for same < n && stored[same] == f.text[same] {
		same++
	}
	if err := f.truncate(int64(same)); err != nil {
		return err
	}
	_, err = f.file.Write(f.text[same:])
	return err
}

// truncate cuts the file off, and continues at its new end. Windows refuses to truncate a file
// that is open for appending.
func (f *File) truncate(size int64) error {
	_, err := f.file.Seek(size, io.SeekStart)
	return errors.Join(err, f.file.Truncate(size))
}

// continues returns an error if the results are not of the same share of the same run.
func (r *Results) continues(h Header) error {
	err := together(r.Header, h)
	if err == nil && r.Header.I != h.I {
		err = fmt.Errorf("one is share %s, the other %s", r.Header.Share, h.Share)
	}
	if err != nil {
		return fmt.Errorf("%s has the results of another run (%w); remove it "+
			"or choose another name",
			r.Path, err)
	}
	return nil
}

// Jobs returns the jobs with what is left to run.
func (f *File) Jobs(binaries map[string]testbin.Binary) []runner.Job {
	jobs := f.Header.Jobs(binaries)
	for i := range jobs {
		jobs[i].Before = f.Parts[i]
	}
	return jobs
}

// Record appends a finished part of a scenario's seeds to the file.
func (f *File) Record(scenario int, p runner.Part) error {
	if err := fits(p, f.Parts[scenario],
		f.Header.Scenarios[scenario].job(f.Header.Share, scenario, false)); err != nil {
		return err
	}
	f.Parts[scenario] = append(f.Parts[scenario], p)
	return f.write(line{Scenario: scenario, Part: &p})
}

// Finish completes the file and gives it its final name.
func (f *File) Finish(stopped []int) error {
	if f.Complete {
		return nil
	}
	if err := f.write(line{Complete: true, Stopped: stopped}); err != nil {
		return err
	}
	if err := f.file.Sync(); err != nil {
		return err
	}
	if runtime.GOOS == "windows" { // which renames no open file; elsewhere the lock lasts longer
		f.Close()
	}
	err := inuse.Retry(func() error { return os.Rename(f.Path+Unfinished, f.Path) })
	if err != nil {
		return err
	}
	f.Complete = true
	f.Close() // after the sync, nothing is left to fail
	return nil
}

// Close closes the file, complete or not.
func (f *File) Close() {
	if f.file != nil {
		f.file.Close()
	}
}

// write appends a line with a single system call.
func (f *File) write(v any) error {
	text, err := json.Marshal(v)
	if err != nil {
		return err
	}
	_, err = f.file.Write(append(text, '\n'))
	return err
}

// together returns an error if two headers are not of the same run.
func together(a, b Header) error {
	switch {
	case a.N != b.N:
		return fmt.Errorf("one has %d shares, the other %d", a.N, b.N)
	case a.Race != b.Race:
		return errors.New("one ran with -race, the other without")
	case len(a.Suites) != len(b.Suites):
		return errors.New("different suites")
	}
	for i, s := range a.Suites {
		switch o := b.Suites[i]; {
		case s.Package != o.Package:
			return fmt.Errorf("one ran %s, the other %s", s.Package, o.Package)
		case s.Code != o.Code:
			return fmt.Errorf("the code of %s differs: %s and %s", s.Package, s.Code, o.Code)
		case s.Stalls != o.Stalls:
			return errors.New("one ran with -stalls, the other without")
		}
	}
	if d := cmp.Diff(a.Scenarios, b.Scenarios); d != "" {
		return fmt.Errorf("different scenarios or seeds:\n%s", d)
	}
	return nil
}

// Files returns the result files that args name: files, or directories of them.
func Files(args []string) ([]string, error) {
	var found []string
	for _, arg := range args {
		info, err := os.Stat(arg)
		if err != nil {
			var where *fs.PathError
			if errors.As(err, &where) {
				err = where.Err
			}
			return nil, fmt.Errorf("%s: %w", arg, err)
		}
		if isBesideResults(arg) && len(args) > 1 { // the shell has expanded results/*
			continue
		}
		if !info.IsDir() {
			found = append(found, arg)
			continue
		}
		for _, pattern := range []string{"*.jsonl", "*.jsonl" + Unfinished} {
			there, err := fs.Glob(os.DirFS(arg), pattern)
			if err != nil {
				return nil, err
			}
			for _, name := range there {
				found = append(found, filepath.Join(arg, name))
			}
		}
	}
	if len(found) == 0 {
		return nil, errors.New("found no result files (*.jsonl)")
	}
	return found, nil
}
