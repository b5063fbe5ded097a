package journal

import (
	"encoding/json"
	"slices"

	"6.824/labgob/format"
)

// version is the version of the journals that are written. All earlier ones can be read:
//
//  1. Each map task has one piece, strings are not quoted, and outputs have no checksums.
//  2. Each map task has a list of pieces. The header may lack a version, as in version 1; the type
//     of its input tells the two apart.
//  3. The header has fingerprints of the input files.
//  4. A skipped record of a map task is numbered within its piece, from the piece's index times
//     2^40. Older numbers count through the task's pieces. They are kept, and workers obey both.
const version = 4

// parseHeader converts a header of any known version to the latest. It also returns the function
// that decodes the strings of the header's journal.
func parseHeader(value []byte) (h Header, decode func(string) string, err error) {
	if err := format.CheckJSON("journal", value, "version", version); err != nil {
		return h, nil, err
	}
	if err := json.Unmarshal(value, &h); err == nil {
		h.Version = version
		return h, unquote, nil
	}
	var v1 struct {
		Header
		Pieces []Piece `json:"input"`
	}
	err = json.Unmarshal(value, &v1)
	h = v1.Header
	h.Version, h.Migrated = version, true
	for _, p := range v1.Pieces {
		h.Input = append(h.Input, []Piece{p})
	}
	return h, func(s string) string { return s }, err
}

// hasInput reports whether the job of a journal has the given input. If the job began with version
// 1, the same files may be divided among map tasks differently: in that release small files shared
// no task, and mrcoordinator cut no files into pieces.
func (h Header) hasInput(input [][]Piece) bool {
	if !h.Migrated {
		return slices.EqualFunc(h.Input, input, slices.Equal)
	}
	old, pieces := slices.Concat(h.Input...), slices.Concat(input...)
	var files []Piece // the given input, with the consecutive pieces of each file joined
	for i, p := range pieces {
		if p.From == 0 {
			files = append(files, Piece{File: p.File})
		} else if i == 0 || pieces[i-1].File != p.File || pieces[i-1].To != p.From {
			files = append(files, p)
		}
	}
	return slices.Equal(old, pieces) || slices.Equal(old, files)
}
