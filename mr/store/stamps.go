package store

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
)

// Stamps has the identity, size and time of modification of files of this machine, by path. They
// show that a file was replaced or edited, without a look at its contents.
type Stamps map[string]fs.FileInfo

// Stamp returns the stamps of those paths that lead to a file.
func Stamp(paths []string) Stamps {
	stamps := Stamps{}
	for _, path := range paths {
		if info, err := os.Stat(path); err == nil {
			os.SameFile(info, info) // on Windows, only this looks up the file's identity
			stamps[path] = info
		}
	}
	return stamps
}

// Check returns an error if the file at path has a stamp, and has been removed, replaced, or
// modified without growing.
func (s Stamps) Check(path string) error {
	was, ok := s[path]
	if !ok {
		return nil
	}
	is, err := os.Stat(path)
	var change string
	switch {
	case err != nil:
		change = err.Error()
	case !os.SameFile(was, is):
		change = "another file has taken its place"
	case is.Size() < was.Size(), is.Size() == was.Size() && !is.ModTime().Equal(was.ModTime()):
		change = "it was modified"
	default:
		return nil
	}
	return fmt.Errorf("%s has changed during the job: %s. Run the job again, on a copy if the "+
		"file keeps changing", path, change)
}

// CheckAll calls [Stamps.Check] for each file, and returns the first error.
func (s Stamps) CheckAll() error {
	for _, path := range slices.Sorted(maps.Keys(s)) {
		if err := s.Check(path); err != nil {
			return err
		}
	}
	return nil
}
