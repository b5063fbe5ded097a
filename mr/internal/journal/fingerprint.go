package journal

import (
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"slices"

	"6.824/mr/store"
	"6.824/mr/tasks"
)

// So that a coordinator starts quickly, the fingerprints of a job cover about fingerprintBudget
// bytes in all, in equal shares. Each file's share is at least minFingerprint bytes.
const (
	fingerprintBudget = 64 << 20
	minFingerprint    = 4 << 10
)

// File is the fingerprint of an input file. It has no inode, which a remount may change.
type File struct {
	Checksum // the file's size, and a checksum of its first and last bytes
	// Modified is the time of modification, in nanoseconds since 1970. It is 0 if the checksum
	// covers the whole file, and up to version 4.
	Modified int64 `json:"modified,omitempty"`
}

// Fingerprints returns a fingerprint of each input file that this machine can read, by name. With
// fingerprints in the header, [Begin] can tell the job from another one whose files have the same
// names.
func Fingerprints(input [][]Piece) map[string]File {
	names := map[string]bool{}
	for _, p := range slices.Concat(input...) {
		names[p.File] = true
	}
	prints := map[string]File{}
	for name := range names {
		most := max(minFingerprint, fingerprintBudget/int64(len(names)))
		if sum, err := fingerprint(name, most); err == nil {
			prints[name] = sum
		}
	}
	return prints
}

// fingerprint returns the fingerprint of a file, of which it reads up to most bytes.
func fingerprint(name string, most int64) (File, error) {
	f, err := store.OpenFile(name)
	if err != nil {
		return File{}, err
	}
	defer f.Close()
	n := min(most, f.Size()+1) / 2
	sum := crc32.New(crc32.MakeTable(crc32.Castagnoli))
	_, err = io.Copy(sum,
		io.MultiReader(io.NewSectionReader(f, 0, n), io.NewSectionReader(f, f.Size()-n, n)))
	file := File{Checksum: Checksum{Bytes: f.Size(), Sum: sum.Sum32()}}
	if err != nil || 2*n >= f.Size() {
		return file, err
	}
	info, err := os.Stat(name)
	if err != nil {
		return File{}, err
	}
	file.Modified = info.ModTime().UnixNano()
	return file, nil
}

// checkFiles compares the header's fingerprints with the present ones. It returns an error if a
// file has changed whose map task has an entry. Other files may change, so that a user can repair
// the file at which a job has failed, and then resume the job.
func (h Header) checkFiles(now map[string]File, entries []Entry) error {
	for _, e := range entries {
		if e.Phase != tasks.Map || e.N < 0 || e.N >= len(h.Input) {
			continue
		}
		for _, p := range h.Input[e.N] {
			was, known := h.Files[p.File]
			is, readable := now[p.File]
			sameTime := was.Modified == 0 || is.Modified == was.Modified
			if known && readable && (is.Checksum != was.Checksum || !sameTime) {
				return fmt.Errorf("the journal belongs to another job: %s has changed since it "+
					"was mapped. Restore it, with its time of modification, or remove the "+
					"journal to start over", p.File)
			}
		}
	}
	return nil
}
