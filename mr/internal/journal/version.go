package journal

import (
	"encoding/json"
	"log/slog"
	"slices"
	"strings"

	"6.824/labgob/format"
	"6.824/mr/tasks"
)

// version is the version of the journals that are written. All earlier ones can be read:
//
//  1. Each map task has one piece, strings are not quoted, and outputs have no checksums.
//  2. Each map task has a list of pieces. The header may lack a version, as in version 1; the type
//     of its input tells the two apart.
//  3. The header has fingerprints of the input files.
//  4. A skipped record of a map task is numbered within its piece, from the piece's index times
//     2^40. Older numbers count through the task's pieces. They are kept, and workers obey both.
//  5. Entries have the workers' app and encoding, and the header's fingerprints have times.
const version = 5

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

// withoutDoubtfulTasks removes the map tasks that a journal up to version 4 can't vouch for, so
// that they are repeated, and with them the reduce tasks, which have read their output. Their
// counters show that they have probably misread a file, or that they have decoded a cut file, in
// an encoding that was not recorded.
func withoutDoubtfulTasks(entries []Entry, log *slog.Logger) []Entry {
	doubtful := map[int]bool{} // by map task
	for _, e := range entries {
		for name := range e.Counters {
			inDoubt := strings.HasPrefix(name, "input warning: ") ||
				strings.HasPrefix(name, "mr: decoded piece of ")
			if inDoubt && e.App == (App{}) {
				doubtful[e.N] = true
			}
		}
	}
	if len(doubtful) == 0 {
		return entries
	}
	log.Info("repeating map tasks that an earlier release may have misread", "maps", len(doubtful))
	return slices.DeleteFunc(entries, func(e Entry) bool {
		return e.Op != tasks.OpSkip && (e.Phase == tasks.Reduce || doubtful[e.N])
	})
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
