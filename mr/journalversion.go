package mr

import (
	"encoding/json"
	"slices"

	"6.824/labgob/format"
)

// journalVersion is the version of the journals that are written. In version 1, each map task has
// one piece, strings are not quoted, and outputs have no checksums. A header without a version is
// of version 1 or 2, depending on the type of its input. Version 3 adds fingerprints.
const journalVersion = 3

// parseHeader converts a header of any known version to today's. It also returns the function
// that decodes the strings of that journal.
func parseHeader(value []byte) (h header, decode func(string) string, err error) {
	if err := format.CheckJSON("journal", value, "version", journalVersion); err != nil {
		return h, nil, err
	}
	if json.Unmarshal(value, &h) == nil {
		h.Version = journalVersion
		return h, unquote, nil
	}
	var v1 struct {
		header
		Pieces []Piece `json:"input"`
	}
	err = json.Unmarshal(value, &v1)
	h = v1.header
	h.Version, h.Migrated = journalVersion, true
	for _, p := range v1.Pieces {
		h.Input = append(h.Input, Split{p})
	}
	return h, func(s string) string { return s }, err
}

// hasInput reports whether the job of a journal has this input. A job that began with version 1
// may divide it differently: small files shared no task, and mrcoordinator cut no files.
func (h header) hasInput(input []Split) bool {
	if !h.Migrated {
		return slices.EqualFunc(h.Input, input, slices.Equal)
	}
	old, pieces := slices.Concat(h.Input...), slices.Concat(input...)
	var files Split
	for i, p := range pieces {
		if p.From == 0 {
			files = append(files, Piece{File: p.File})
		} else if i == 0 || pieces[i-1].File != p.File || pieces[i-1].To != p.From {
			files = append(files, p)
		}
	}
	return slices.Equal(old, pieces) || slices.Equal(old, files)
}
