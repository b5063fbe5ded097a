// Package files keeps a write-ahead log in a real directory. [Open] locks the directory, and
// returns a [6.824/labgob/wal.Disk].
//
// What a Sync or a Replace has returned survives a power failure. Of the appends to a file since
// the last Sync, all survive or none, so a log has no torn tail. Different files are independent:
// if one refers to another, sync in between.
//
// After a write has failed, nobody knows what is on the disk, so all later writes fail with the
// same error. The next [Open] recovers. main/docs/reference/disk.md has the layout and the limits.
package files

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// Names on disk.
const (
	logSuffix = ".wal"     // of a file with a header
	newSuffix = ".wal-new" // of a file that will replace the one without it
	lockFile  = "LOCK"
)

// A Dir is an open directory. It is safe for concurrent use. Writes take turns, and reads don't
// wait for them. The names of its files consist of letters, digits, '-', '_' and '.'.
type Dir struct {
	fs   FS
	path string
	lock io.Closer

	turn    sync.Mutex // held during a write
	dirty   []*file    // have a batch to sync; guarded by turn
	closing sync.WaitGroup

	swapping sync.RWMutex // keeps readers out while a file is closed to be replaced: see keepOpen

	mu       sync.Mutex       // guards the fields below; never held during I/O
	files    map[string]*file // changed only during a write
	writeErr error
	readErr  error
	closed   bool
}

// Open opens a directory, which it creates with its parents if necessary, and locks it until
// Close or the end of the process. It returns [ErrLocked] if that has been done already, a
// *wal.CorruptError for damage that a crash can't explain, and format.ErrNewer for the files of a
// later release.
func Open(path string) (*Dir, error) {
	path, err := filepath.Abs(path)
	if err != nil {
		return nil, err
	}
	return OpenFS(system{}, path)
}

// OpenFS is [Open] on another file system.
func OpenFS(fsys FS, path string) (*Dir, error) {
	d := &Dir{fs: fsys, path: filepath.Clean(path), files: map[string]*file{}}
	if err := makeDir(fsys, d.path); err != nil {
		return nil, err
	}
	var err error
	if d.lock, err = fsys.Lock(d.join(lockFile)); err != nil {
		return nil, fmt.Errorf("locking %s: %w", d.path, err)
	}
	if err := d.recover(); err != nil {
		return nil, errors.Join(err, d.Close())
	}
	return d, nil
}

// recover opens all files, and makes durable what it finds: the previous process may have been
// killed before it could.
func (d *Dir) recover() error {
	if err := d.finishGroup(); err != nil {
		return err
	}
	names, err := d.fs.List(d.path)
	if err != nil {
		return err
	}
	slices.Sort(names)
	for _, name := range names {
		if base, ok := strings.CutSuffix(name, logSuffix); ok {
			f := &file{}
			if f.File, f.length, err = d.fs.Open(d.join(name)); err != nil {
				return err
			}
			d.files[base] = f
			if err := f.inspect(); err != nil {
				return fmt.Errorf("%s: %w", d.join(name), err)
			}
		}
	}
	for _, name := range d.Names() {
		if err := d.files[name].repair(); err != nil {
			return err
		}
	}
	for _, name := range names {
		if strings.HasSuffix(name, newSuffix) {
			if err := d.fs.Remove(d.join(name)); err != nil {
				return err
			}
		}
	}
	return d.fs.SyncDir(d.path)
}

// Append appends b to a file, which need not exist.
func (d *Dir) Append(name string, b []byte) error {
	return d.write(func() error {
		if d.files[name] == nil {
			if err := d.replace(map[string][]byte{name: nil}); err != nil {
				return err
			}
		}
		f := d.files[name]
		if len(b) == 0 {
			return nil
		}
		if f.batch.start == f.batch.end {
			d.dirty = append(d.dirty, f)
		}
		return f.append(b)
	}, name)
}

// Sync makes all appends durable.
func (d *Dir) Sync() error {
	return d.write(func() error {
		for _, f := range d.dirty {
			if err := f.sync(); err != nil {
				return err
			}
		}
		d.dirty = d.dirty[:0]
		return nil
	})
}

// write runs a write of some files in its turn, unless one has failed.
func (d *Dir) write(do func() error, names ...string) error {
	d.turn.Lock()
	defer d.turn.Unlock()
	for _, name := range names {
		if d.files[name] == nil && !validName.MatchString(name) {
			return fmt.Errorf("%w: file name %q", fs.ErrInvalid, name)
		}
	}
	if err := d.Err(); err != nil {
		return err
	}
	err := do()
	if err != nil {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.writeErr = err
	}
	return err
}

var validName = regexp.MustCompile(`^[\w-][\w.-]{0,199}$`)

// Err returns the error of the write that has failed, [fs.ErrClosed] after Close, and otherwise
// nil.
func (d *Dir) Err() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.writeErr == nil && d.closed {
		return fs.ErrClosed
	}
	return d.writeErr
}

// Names returns the names of the files, sorted. Those of WriteFile are not among them.
func (d *Dir) Names() []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Sorted(maps.Keys(d.files))
}

// Close waits for reads and writes, closes the files and unlocks the directory. It does not sync.
func (d *Dir) Close() (err error) {
	d.turn.Lock()
	defer d.turn.Unlock()
	d.mu.Lock()
	again := d.closed
	d.closed = true
	d.mu.Unlock()
	if again {
		return nil
	}
	for _, f := range d.files {
		err = cmp.Or(err, f.close())
	}
	d.closing.Wait()
	return cmp.Or(err, d.lock.Close())
}

func (d *Dir) join(name string) string { return filepath.Join(d.path, name) }
