package mr

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"runtime"
	"slices"
	"sync"

	"6.824/mr/internal/fingerprint"
	"6.824/mr/store"
)

// Stamps identifies versions of files of this machine. It shows that a file was replaced or edited,
// without reading all of it.
type Stamps struct{ byPath map[string]stamp }

type stamp struct {
	info fs.FileInfo // the identity, size and time of modification
	// print tells growth from a longer file with the same identity, as cp leaves it.
	print fingerprint.Fingerprint
}

// Stamp returns the stamps of those paths that lead to a readable file.
func Stamp(paths []string) Stamps {
	stamps := Stamps{map[string]stamp{}}
	taken, errs := forEachFile(paths, takeStamp)
	for i, path := range paths {
		if errs[i] == nil {
			stamps.byPath[path] = taken[i]
		}
	}
	return stamps
}

// Stat returns the names and sizes of files of this machine, after opening each of them once.
func Stat(names []string) ([]File, error) {
	files, errs := forEachFile(names, func(name string) (File, error) {
		f, err := store.OpenFile(name)
		if err != nil {
			return File{}, err
		}
		return File{name, f.Size()}, f.Close()
	})
	if err := cmp.Or(errs...); err != nil {
		return nil, fmt.Errorf("input: %w", err)
	}
	return files, nil
}

// forEachFile returns the results of f for all paths. It uses all cores, since no worker can begin
// before the job has looked at each of its files.
func forEachFile[T any](paths []string, f func(path string) (T, error)) ([]T, []error) {
	results, errs := make([]T, len(paths)), make([]error, len(paths))
	var running sync.WaitGroup
	cores := runtime.GOMAXPROCS(0)
	for core := range min(cores, len(paths)) {
		running.Go(func() {
			for i := core; i < len(paths); i += cores {
				results[i], errs[i] = f(paths[i])
			}
		})
	}
	running.Wait()
	return results, errs
}

func takeStamp(path string) (s stamp, err error) {
	if s.info, err = os.Stat(path); err != nil {
		return s, err
	}
	os.SameFile(s.info, s.info) // on Windows, only this looks up the file's identity
	f, err := store.OpenFile(path)
	if err != nil {
		return s, err
	}
	defer f.Close()
	s.print, err = fingerprint.Take(f, f.Size())
	s.print.Origin = fingerprint.Coordinator
	return s, err
}

// Check returns an error if one of the files has changed in another way than by growing.
func (s Stamps) Check() error { return s.check(slices.Sorted(maps.Keys(s.byPath))) }

// check is like Check for some of the files. It ignores those that have no stamp.
func (s Stamps) check(paths []string) error {
	for _, path := range paths {
		was, ok := s.byPath[path]
		if !ok {
			continue
		}
		if err := was.compare(path); err != nil {
			return fmt.Errorf("%s has changed during the job: %w. Run the job again, on a copy "+
				"if the file keeps changing", path, err)
		}
	}
	return nil
}

var errModified = errors.New("it was modified")

// compare returns how the file at path has changed, or nil if it is the same or has only grown.
func (s stamp) compare(path string) error {
	is, err := os.Stat(path)
	switch {
	case err != nil:
		return err
	case !os.SameFile(s.info, is):
		return errors.New("another file has taken its place")
	case is.Size() == s.info.Size() && is.ModTime().Equal(s.info.ModTime()):
		return nil
	case is.Size() <= s.info.Size():
		return errModified
	}
	f, err := store.OpenFile(path)
	if err != nil {
		return err
	}
	defer f.Close()
	if err = s.print.Check(f); errors.Is(err, fingerprint.ErrChanged) {
		return errModified
	}
	return err
}
