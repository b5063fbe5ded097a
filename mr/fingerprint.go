package mr

import (
	"crypto/sha256"
	"fmt"
	"io"
	"slices"

	"6.824/mr/store"
	"6.824/mr/tasks"
)

// A journal has a fingerprint of each input file, since another job may have files of the same
// names. It is the size, and a checksum of both ends. The files of a job share fingerprintBudget
// bytes equally, so that a coordinator starts quickly, but each gets minFingerprint.
const (
	fingerprintBudget = 64 << 20
	minFingerprint    = 4 << 10
)

// fingerprints returns those of the input files that this machine can read, by name.
func fingerprints(input []Split) map[string]Checksum {
	names := map[string]bool{}
	for _, p := range slices.Concat(input...) {
		names[p.File] = true
	}
	prints := map[string]Checksum{}
	for name := range names {
		most := max(minFingerprint, fingerprintBudget/int64(len(names)))
		if sum, err := fingerprint(name, most); err == nil {
			prints[name] = sum
		}
	}
	return prints
}

func fingerprint(name string, most int64) (sum Checksum, err error) {
	f, err := store.OpenFile(name)
	if err != nil {
		return sum, err
	}
	defer f.Close()
	n := min(most, f.Size()+1) / 2
	_, err = io.Copy(&sum,
		io.MultiReader(io.NewSectionReader(f, 0, n), io.NewSectionReader(f, f.Size()-n, n)))
	sum.Bytes = f.Size()
	return sum, err
}

// checkFiles returns an error if a file has changed that the entries say something about. The
// others may change: a user may repair the file at which a job has failed.
func (h header) checkFiles(now map[string]Checksum, entries []entry) error {
	for _, e := range entries {
		if e.Phase != tasks.Map || e.N < 0 || e.N >= len(h.Input) {
			continue
		}
		for _, p := range h.Input[e.N] {
			was, known := h.Files[p.File]
			if is, ok := now[p.File]; known && ok && is != was {
				return fmt.Errorf("the journal belongs to another job: %s has changed since it "+
					"was mapped. Restore it, or remove the journal to start over", p.File)
			}
		}
	}
	return nil
}

// spec returns the job's [Job.Spec], which does not depend on how files are cut into tasks.
func (h header) spec() string {
	var files []string
	for _, p := range slices.Concat(h.Input...) {
		files = append(files, p.File)
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%d %q", h.Reduces, slices.Compact(files)))
	return fmt.Sprintf("%x", sum[:8])
}
