package mr

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"strconv"

	"6.824/mr/tasks"
)

// Journal is a file that survives the coordinator.
type Journal interface {
	// Load returns what was appended. What could not be made durable may be missing from the end,
	// cut at any byte.
	Load() ([]byte, error)
	// Reset replaces the contents atomically.
	Reset(b []byte) error
	// Append appends b durably.
	Append(b []byte) error
	// Remove removes the file.
	Remove() error
}

// A journal is a sequence of lines: the header, then entries, each a checksum and a JSON value.
// The first incomplete line ends it: nobody was told what would follow.

// header identifies the job.
type header struct {
	Version     int     `json:"version"`
	Migrated    bool    `json:"migrated,omitempty"` // the job began with version 1
	Job         string  `json:"job"`
	Incarnation uint32  `json:"incarnation"`
	App         string  `json:"app,omitempty"`
	Reduces     int     `json:"reduces"`
	Input       []Split `json:"input"`
}

// entry is a record of the table and, for a finished reduce task, the checksum of its output.
type entry struct {
	tasks.Record
	Output *Checksum `json:"output,omitempty"`
}

// loadJournal begins an incarnation: the next one of the job in the journal or, if there is none,
// the first one of the given job.
func loadJournal(j Journal, job header) (header, []entry, error) {
	job.Version, job.Incarnation = journalVersion, 1
	if j == nil {
		return job, nil, nil
	}
	b, err := j.Load()
	if err != nil {
		return job, nil, fmt.Errorf("can't read the journal: %w", err)
	}
	if err := checkJournalVersion(b); err != nil {
		return job, nil, err
	}
	old, entries, ok := parseJournal(b)
	switch {
	case !ok && bytes.IndexByte(b, '\n') >= 0:
		return job, nil, errors.New("the journal is damaged: " +
			"its first line is not a header. Remove it to start over")
	case !ok: // a coordinator died before it could hand out anything
	case old.App != job.App || old.Reduces != job.Reduces || !old.hasInput(job.Input):
		return job, nil, fmt.Errorf("the journal belongs to another job (app %q, %d map tasks, "+
			"%d reduce tasks). To resume that, name its files in the same order; to start over, "+
			"remove the journal", old.App, len(old.Input), old.Reduces)
	default:
		job = old
		job.Incarnation++
	}
	var out bytes.Buffer
	writeLine(&out, job.mapStrings(quote))
	for _, e := range entries {
		writeLine(&out, e.mapStrings(quote))
	}
	if err := j.Reset(out.Bytes()); err != nil {
		return job, nil, fmt.Errorf("can't write the journal: %w", err)
	}
	return job, entries, nil
}

// parseJournal returns the header and the entries of a journal. It reports false if there is no
// valid header.
func parseJournal(b []byte) (h header, entries []entry, ok bool) {
	var decode func(string) string
	for i := 0; ; i++ {
		line, rest, whole := bytes.Cut(b, []byte("\n"))
		if !whole {
			return h, entries, i > 0
		}
		b = rest
		sum, value, _ := bytes.Cut(line, []byte(" "))
		if string(sum) != checksum(value) {
			return h, entries, i > 0
		}
		var e entry
		if i == 0 {
			var err error
			if h, decode, err = parseHeader(value); err != nil {
				return h, nil, false
			}
			h = h.mapStrings(decode)
		} else if json.Unmarshal(value, &e) != nil {
			return h, entries, true
		} else {
			entries = append(entries, e.mapStrings(decode))
		}
	}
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
	h.Input = input
	return h
}

// mapStrings returns the entry with f applied to all of its strings.
func (e entry) mapStrings(f func(string) string) entry {
	counters := make(map[string]int64, len(e.Counters))
	for name, n := range e.Counters {
		counters[f(name)] = n
	}
	e.Counters = counters
	return e
}

func checksum(b []byte) string { return fmt.Sprintf("%08x", crc32.ChecksumIEEE(b)) }

func writeLine(w *bytes.Buffer, v any) {
	b, err := json.Marshal(v)
	if err != nil {
		panic(err) // impossible: it has only numbers and strings
	}
	fmt.Fprintf(w, "%s %s\n", checksum(b), b)
}

func appendJournal(j Journal, entries []entry) error {
	var b bytes.Buffer
	for _, e := range entries {
		writeLine(&b, e.mapStrings(quote))
	}
	if err := j.Append(b.Bytes()); err != nil {
		return fmt.Errorf("can't write the journal: %w", err)
	}
	return nil
}
