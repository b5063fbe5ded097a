package files

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"6.824/labgob/wal/inuse"
)

// An FS is a file system. Tests use one that forgets what was not synced. An error for something
// that does not exist must match [fs.ErrNotExist].
type FS interface {
	// Create creates an empty file, or empties one.
	Create(path string) (File, error)
	// Open opens a file for reading and writing, and returns its size.
	Open(path string) (f File, size int64, err error)
	Rename(from, to string) error
	Remove(path string) error
	// Mkdir creates a directory whose parent exists.
	Mkdir(path string) error
	// List returns the names in a directory.
	List(path string) ([]string, error)
	// SyncDir makes the names in a directory durable.
	SyncDir(path string) error
	// Lock creates and locks a file, or returns [ErrLocked]. The lock ends with the process.
	Lock(path string) (io.Closer, error)
}

// A File is an open file of an [FS].
type File interface {
	io.ReaderAt
	io.WriterAt
	io.Closer
	// SyncData makes the contents and the size durable.
	SyncData() error
}

// ErrLocked means that a directory is open already.
var ErrLocked = errors.New("in use by another process")

// system is the operating system's FS.
type system struct{}

type systemFile struct{ *os.File }

func (system) Create(path string) (File, error) {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return nil, err
	}
	return systemFile{f}, nil
}

func (system) Open(path string) (File, int64, error) {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return nil, 0, err
	}
	info, err := f.Stat()
	if err != nil {
		return nil, 0, errors.Join(err, f.Close())
	}
	return systemFile{f}, info.Size(), nil
}

func (system) Remove(path string) error {
	return inuse.Retry(func() error { return os.Remove(path) })
}

func (system) Mkdir(path string) error { return os.Mkdir(path, 0o700) }

func (system) List(path string) ([]string, error) {
	entries, err := os.ReadDir(path)
	names := make([]string, len(entries))
	for i, e := range entries {
		names[i] = e.Name()
	}
	return names, err
}

func (system) Lock(path string) (io.Closer, error) {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	if err := lock(f); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return lockedFile{f}, nil
}

type lockedFile struct{ *os.File }

// Close unlocks first: a child process that is being started shares the descriptor, and would
// keep the lock for a moment.
func (f lockedFile) Close() error { return errors.Join(unlock(f.File), f.File.Close()) }

// makeDir creates a directory and its parents, durably. It also syncs those that exist: a process
// that was killed may have created them.
func makeDir(fsys FS, path string) error {
	parent := filepath.Dir(path)
	if parent == path {
		return nil
	}
	if err := makeDir(fsys, parent); err != nil {
		return err
	}
	created := fsys.Mkdir(path)
	if created != nil && !errors.Is(created, fs.ErrExist) {
		if _, err := fsys.List(path); err != nil {
			return created
		}
	}
	err := fsys.SyncDir(parent)
	if created != nil && notOurs(err) {
		return nil
	}
	return err
}
