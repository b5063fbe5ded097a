package mr

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"regexp"
	"slices"
	"strconv"

	"6.824/labgob/format"
	"6.824/labgob/wal"
	"6.824/mr/tasks"
)

// Journal is a file that survives the coordinator.
type Journal interface {
	// Load returns what was appended. What could not be made durable may be missing from the end,
	// cut at any byte, or read as zeros.
	Load() ([]byte, error)
	// Reset replaces the contents atomically.
	Reset(b []byte) error
	// Append appends b durably.
	Append(b []byte) error
	// Remove removes the file.
	Remove() error
}

// A journal is a log of package wal, in lines of JSON: the header, and then entries.

// header identifies the job.
type header struct {
	Version     int     `json:"version"`
	Migrated    bool    `json:"migrated,omitempty"` // the job began with version 1
	Job         string  `json:"job"`
	Incarnation uint32  `json:"incarnation"`
	App         string  `json:"app,omitempty"`
	Reduces     int     `json:"reduces"`
	Input       []Split `json:"input"`

	Files map[string]Checksum `json:"files,omitempty"` // see fingerprints
}

// entry is a record of the table and, for a finished reduce task, the checksum of its output.
type entry struct {
	tasks.Record
	Output *Checksum `json:"output,omitempty"`
}

// loadJournal begins an incarnation: the next one of the job in the journal or, if there is none,
// the first one of the given job.
func loadJournal(j Journal, job header, log *slog.Logger) (header, []entry, error) {
	job.Version, job.Incarnation = journalVersion, 1
	if j == nil {
		return job, nil, nil
	}
	if _, local := j.(*JournalFile); local { // otherwise the input may be elsewhere, too
		job.Files = fingerprints(job.Input)
	}
	b, err := j.Load()
	if err != nil {
		return job, nil, fmt.Errorf("can't read the journal: %w", err)
	}
	old, entries, size, err := parseJournal(b)
	switch {
	case errors.Is(err, format.ErrNewer):
		return job, nil, errors.Unwrap(err)
	case err != nil:
		return job, nil, fmt.Errorf("the journal is damaged: %w. Remove it to start over", err)
	case size == 0: // a coordinator died before it could hand out anything
	case old.App != job.App || old.Reduces != job.Reduces || !old.hasInput(job.Input):
		return job, nil, fmt.Errorf("the journal belongs to another job (app %q, %d map tasks, "+
			"%d reduce tasks). To resume that, name its files in the same order; to start over, "+
			"remove the journal", old.App, len(old.Input), old.Reduces)
	default:
		if err := old.checkFiles(job.Files, entries); err != nil {
			return job, nil, err
		}
		maps.Copy(old.Files, job.Files)
		job = old
		job.Incarnation++
	}
	wal.LogCut(log, "the journal", size, len(b))
	var out bytes.Buffer
	writeLine(&out, job.mapStrings(quote))
	for _, e := range entries {
		writeLine(&out, e.mapStrings(quote))
	}
	if err := wal.Await(out.Len(), func() error { return j.Reset(out.Bytes()) }); err != nil {
		return job, nil, fmt.Errorf("can't write the journal: %w", err)
	}
	return job, entries, nil
}

// tornHeader matches what a crash can leave of the first line. Anything else may be a user's file.
var tornHeader = regexp.MustCompile(`^([0-9a-f]{0,8}|[0-9a-f]{8} ({.*)?)\x00*$`)

// parseJournal returns the header and the entries of a journal, and its size without a torn tail.
func parseJournal(b []byte) (h header, entries []entry, size int, err error) {
	var decode func(string) string
	size, err = wal.Scanner{Framing: wal.Lines}.Scan(b, func(value []byte) (err error) {
		if decode == nil {
			if h, decode, err = parseHeader(value); err == nil {
				h = h.mapStrings(decode)
			}
			return err
		}
		var e entry
		err = json.Unmarshal(value, &e)
		entries = append(entries, e.mapStrings(decode))
		return err
	})
	if err == nil && size == 0 && !tornHeader.Match(b) {
		err = errors.New("it does not begin with a header")
	}
	return h, entries, size, err
}

// Names of files and counters may be invalid UTF-8, which JSON can't represent. So all strings in
// a journal are quoted as in Go, without the quotes.

func quote(s string) string {
	q := strconv.Quote(s)
	return q[1 : len(q)-1]
}

func unquote(s string) string {
	if u, err := strconv.Unquote(`"` + s + `"`); err == nil {
		return u
	}
	return s
}

// mapStrings returns the header with f applied to all of its strings.
func (h header) mapStrings(f func(string) string) header {
	h.App = f(h.App)
	input := make([]Split, len(h.Input))
	for i, split := range h.Input {
		input[i] = slices.Clone(split)
		for j := range split {
			input[i][j].File = f(split[j].File)
		}
	}
	h.Input, h.Files = input, mapKeys(h.Files, f)
	return h
}

// mapStrings returns the entry with f applied to all of its strings.
func (e entry) mapStrings(f func(string) string) entry {
	e.Counters = mapKeys(e.Counters, f)
	return e
}

func mapKeys[V any](m map[string]V, f func(string) string) map[string]V {
	mapped := make(map[string]V, len(m))
	for key, v := range m {
		mapped[f(key)] = v
	}
	return mapped
}

func writeLine(w *bytes.Buffer, v any) {
	b, err := json.Marshal(v)
	if err != nil {
		panic(err) // impossible: it has only numbers and strings
	}
	w.Write(wal.AppendLine(w.AvailableBuffer(), b))
}

func appendJournal(j Journal, entries []entry) error {
	var b bytes.Buffer
	for _, e := range entries {
		writeLine(&b, e.mapStrings(quote))
	}
	if err := wal.Await(b.Len(), func() error { return j.Append(b.Bytes()) }); err != nil {
		return fmt.Errorf("can't write the journal: %w", err)
	}
	return nil
}
