// Package store, a part of mr, abstracts the file system that holds a job's files: input,
// intermediate files and output. A job needs only the few operations of [Store]; [Dir] implements
// them on a real folder. This package is not a stable API.
package store

import (
	"errors"
	"io"
	"io/fs"
)

// Store is a file system shared by the coordinator and all workers (GFS in the paper). It is safe
// for concurrent use. Errors name the file.
type Store interface {
	// Open opens a file for reading.
	Open(name string) (Source, error)
	// Create creates a file, which must not exist, and opens it for writing. Readers may see it
	// before it is closed.
	Create(name string) (Sink, error)
	// Rename renames a file atomically: readers see either the old file of that name or the new
	// one.
	Rename(from, to string) error
	// Sync makes a closed file durable: its contents and its name survive a power failure.
	Sync(name string) error
	// Remove removes a file, if it exists.
	Remove(name string) error
	// List returns the names that begin with prefix, sorted.
	List(prefix string) ([]string, error)
}

// Source is a file open for reading.
type Source interface {
	io.ReaderAt
	io.Closer
	Size() int64
}

// Sink is a file open for writing. The contents can be read once Close has returned.
type Sink interface {
	io.Writer
	io.Closer
}

// Errors, for errors.Is.
var (
	ErrNotExist = fs.ErrNotExist
	ErrLocked   = errors.New("in use by another job")
)

// ReadFile reads a whole file.
func ReadFile(s Store, name string) ([]byte, error) {
	f, err := s.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	b := make([]byte, f.Size())
	n, err := f.ReadAt(b, 0)
	if err == io.EOF && n == len(b) {
		err = nil
	}
	return b[:n], err
}
