// Package journal stores the progress of a MapReduce job, so that a new coordinator can resume the
// job after a crash. It is the checkpoint of the master that the paper mentions, but did not build
// (§3.3).
//
// A journal is a log of package wal, in lines of JSON: a [Header] that identifies the job, and
// then an [Entry] for each change of the table of tasks. A coordinator calls [Begin] once and
// replays the entries that Begin returns. Then it calls [Append] before it acts on a change.
//
// The types of this package are the stored format. They are separate from the messages of package
// mr, which have versions of their own.
package journal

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

// Storage holds the bytes of a journal. The interface mr.Journal states the contract.
type Storage interface {
	Load() ([]byte, error)
	Reset(b []byte) error
	Append(b []byte) error
}

// Header identifies the job.
type Header struct {
	Version     int       `json:"version"`
	Migrated    bool      `json:"migrated,omitempty"` // the job began with version 1
	Job         string    `json:"job"`
	Incarnation uint32    `json:"incarnation"` // how many coordinators the job has had
	App         string    `json:"app,omitempty"`
	Reduces     int       `json:"reduces"`
	Input       [][]Piece `json:"input"` // by map task

	Files map[string]File `json:"files,omitempty"` // see [Fingerprints]; may be nil
}

// Entry is a change of the table, with what a completed task has written or read.
type Entry struct {
	tasks.Record
	App    App       `json:"app,omitzero"`     // zero before the first worker, and up to version 4
	Output *Checksum `json:"output,omitempty"` // of a reduce task
	Inputs []Input   `json:"inputs,omitempty"` // of a map task, by piece; older journals have none
}

// App is what all workers of a job have in common.
type App struct {
	Name     string `json:"name"`
	Encoding string `json:"encoding"` // never ""
}

// Input is the stored form of the fingerprint that a map task reports for a piece.
type Input struct {
	Size   int64  `json:"size"`
	Sum    uint32 `json:"sum"`
	Mapped int64  `json:"mapped"`
}

// Piece is the stored form of an mr.Piece: a file, or a range of its bytes.
type Piece struct {
	File string `json:"file"`
	From int64  `json:"from,omitempty"`
	To   int64  `json:"to,omitempty"`
}

// Checksum is the stored form of an mr.Checksum: a size and a CRC-32C.
type Checksum struct {
	Bytes int64  `json:"bytes"`
	Sum   uint32 `json:"sum"`
}

// Begin begins an incarnation of a job's coordinator. If s is empty or nil, that is the first
// incarnation of the given job. If s has a journal of the same job, it is the next one, and Begin
// returns the stored header and entries. Begin writes the new incarnation to s, in the latest
// version of the format. It leaves s untouched and returns an error if the journal is damaged, is
// of a newer version, or belongs to another job.
func Begin(s Storage, job Header, log *slog.Logger) (Header, []Entry, error) {
	job.Version, job.Incarnation = version, 1
	if s == nil {
		return job, nil, nil
	}
	b, err := s.Load()
	if err != nil {
		return job, nil, fmt.Errorf("can't read the journal: %w", err)
	}
	old, entries, size, err := parse(b)
	switch {
	case errors.Is(err, format.ErrNewer):
		return job, nil, errors.Unwrap(err)
	case err != nil:
		return job, nil, fmt.Errorf("the journal is damaged: %w. Remove it to start over", err)
	case size == 0: // a new job, or its coordinator died before it could hand out a task
	case old.App != job.App || old.Reduces != job.Reduces || !old.hasInput(job.Input):
		return job, nil, fmt.Errorf("the journal belongs to another job (app %q, %d map tasks, "+
			"%d reduce tasks). To resume that, name its files in the same order; to start over, "+
			"remove the journal", old.App, len(old.Input), old.Reduces)
	default:
		if err := old.checkFiles(job.Files, entries); err != nil {
			return job, nil, err
		}
		maps.Copy(old.Files, job.Files)
		entries = withoutDoubtfulTasks(entries, log)
		job = old
		job.Incarnation++
	}
	wal.LogCut(log, "the journal", size, len(b))
	var out bytes.Buffer
	writeLine(&out, job.mapStrings(quote))
	for _, e := range entries {
		writeLine(&out, e.mapStrings(quote))
	}
	if err := wal.Await(out.Len(), func() error { return s.Reset(out.Bytes()) }); err != nil {
		return job, nil, fmt.Errorf("can't write the journal: %w", err)
	}
	return job, entries, nil
}

// Append appends entries durably. It returns an error if the disk fails or hangs.
func Append(s Storage, entries []Entry) error {
	var b bytes.Buffer
	for _, e := range entries {
		writeLine(&b, e.mapStrings(quote))
	}
	if err := wal.Await(b.Len(), func() error { return s.Append(b.Bytes()) }); err != nil {
		return fmt.Errorf("can't write the journal: %w", err)
	}
	return nil
}

// tornHeader matches what a crash can leave of the first line. A file that has no valid header and
// does not match may be one of the user's, named by mistake, and must not be overwritten.
var tornHeader = regexp.MustCompile(`^([0-9a-f]{0,8}|[0-9a-f]{8} ({.*)?)\x00*$`)

// parse returns the header and the entries of a journal, and its size without a torn tail.
func parse(b []byte) (h Header, entries []Entry, size int, err error) {
	var decode func(string) string
	size, err = wal.Scanner{Framing: wal.Lines}.Scan(b, func(value []byte) (err error) {
		if decode == nil { // the first line
			if h, decode, err = parseHeader(value); err == nil {
				h = h.mapStrings(decode)
			}
			return err
		}
		var e Entry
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
func (h Header) mapStrings(f func(string) string) Header {
	h.App = f(h.App)
	input := make([][]Piece, len(h.Input))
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
func (e Entry) mapStrings(f func(string) string) Entry {
	e.Counters = mapKeys(e.Counters, f)
	e.App = App{Name: f(e.App.Name), Encoding: f(e.App.Encoding)}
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
		panic(err) // impossible: headers and entries have only numbers and strings
	}
	w.Write(wal.AppendLine(w.AvailableBuffer(), b))
}
