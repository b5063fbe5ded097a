package sweep

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"6.824/labgob/format"
	"6.824/labrpc/labtest/textfile"
	"6.824/main/lab/internal/run/runner"
)

// A result file consists of JSON lines. The first is a [Header], and each further line is a
// [record].

// Limits bounds the size of a result file and of its lines.
var Limits = textfile.Limits{Line: 64 << 20, File: 1 << 30}

var errNotResultFile = errors.New("not a result file of lab run -shard")

// A record is either the result of one batch of seeds, or the end marker of a complete file.
type record struct {
	// A batch sets these fields.
	Scenario int                 `json:"scenario"` // index into [Header.Scenarios]
	Batch    *runner.BatchResult `json:"part,omitempty"`

	// The end marker sets these fields.
	Complete bool  `json:"complete,omitempty"`
	Stopped  []int `json:"stopped,omitempty"` // see [Results.Stopped]
}

// Results is the content of a result file.
type Results struct {
	Path     string
	Header   Header
	Batches  [][]runner.BatchResult // finished batches, by index of the scenario
	Stopped  []int                  // indexes of the scenarios that stopped early after failures
	Complete bool                   // whether the file has its end marker

	// canonicalText holds the lines before the end marker, in UTF-8 with Unix line endings.
	canonicalText []byte
}

// Read reads a result file. It ignores an incomplete last line, which a killed process may leave.
func Read(path string) (*Results, error) {
	// Reading a device such as /dev/zero might never end.
	if info, err := os.Stat(path); err == nil && info.Mode()&fs.ModeDevice != 0 {
		return nil, fmt.Errorf("%s is a device, not a result file", path)
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()

	results := &Results{Path: path}
	if err := results.parse(textfile.NewScanner(file, Limits)); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return results, nil
}

// parse reads the header and all records from lines.
func (r *Results) parse(lines *textfile.Scanner) error {
	if !lines.ScanRecord() {
		if err := lines.Err(); err != nil {
			return err
		}
		return errNotResultFile
	}
	if err := r.parseHeader(lines.Bytes()); err != nil {
		return err
	}
	for lines.ScanRecord() {
		if err := r.parseRecord(lines.Bytes()); err != nil {
			return fmt.Errorf("line %d: %w", lines.Line(), err)
		}
	}
	return lines.Err()
}

// parseHeader decodes and validates the first line.
func (r *Results) parseHeader(line []byte) error {
	if err := format.CheckJSON("result file", line, "sweep", fileVersion); err != nil {
		return err
	}
	err := json.Unmarshal(line, &r.Header)
	if err != nil || r.Header.Version < 1 || r.Header.Share.Count < 1 {
		return errNotResultFile
	}
	r.Batches = make([][]runner.BatchResult, len(r.Header.Scenarios))
	r.keepLine(line)
	return nil
}

// parseRecord decodes and validates a line after the header.
func (r *Results) parseRecord(line []byte) error {
	var rec record
	if err := json.Unmarshal(line, &rec); err != nil {
		return err
	}
	if r.Complete {
		return errors.New("more data after the end")
	}
	if rec.Complete {
		r.Complete = true
		r.Stopped = rec.Stopped
		return nil
	}

	if rec.Batch == nil || rec.Scenario < 0 || rec.Scenario >= len(r.Batches) {
		return errors.New("no such scenario")
	}
	if err := r.addBatch(rec.Scenario, *rec.Batch); err != nil {
		scenario := r.Header.Scenarios[rec.Scenario]
		return fmt.Errorf("%s/%s: %w", scenario.Suite, scenario.Name, err)
	}
	r.keepLine(line)
	return nil
}

func (r *Results) keepLine(line []byte) {
	r.canonicalText = append(r.canonicalText, line...)
	r.canonicalText = append(r.canonicalText, '\n')
}

// addBatch adds a batch to the scenario with the given index. It returns an error if the seeds are
// outside the share, or overlap those of another batch.
func (r *Results) addBatch(scenario int, batch runner.BatchResult) error {
	job := r.Header.job(scenario)
	end := batch.FirstSeed + int64(batch.Done)
	if batch.Done < 1 || batch.FirstSeed < job.FirstSeed || end > job.FirstSeed+int64(job.Seeds) {
		return fmt.Errorf("seeds %d to %d are not in this share", batch.FirstSeed, end-1)
	}
	for _, other := range r.Batches[scenario] {
		otherEnd := other.FirstSeed + int64(other.Done)
		if batch.FirstSeed < otherEnd && other.FirstSeed < end {
			return fmt.Errorf("duplicate seeds, from %d on", max(batch.FirstSeed, other.FirstSeed))
		}
	}
	r.Batches[scenario] = append(r.Batches[scenario], batch)
	return nil
}

// checkResumable returns an error unless the results are for the same run and share as header.
func (r *Results) checkResumable(header Header) error {
	difference := checkSameRun(r.Header, header)
	if difference == nil && r.Header.Share != header.Share {
		difference = fmt.Errorf("one is share %s, the other %s", r.Header.Share, header.Share)
	}
	if difference == nil {
		return nil
	}
	return fmt.Errorf("%s has the results of another run (%w); remove it or choose another name",
		r.Path, difference)
}
