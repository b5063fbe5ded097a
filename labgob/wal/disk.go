package wal

import (
	"errors"
	"fmt"
)

// A Disk has files that can be appended to, and replaced atomically. The simulator's disk.Volume
// is one. A disk whose reads can fail should also be [Fallible].
type Disk interface {
	// Append appends b to a file, which need not exist. A crash before the next Sync returns may
	// keep any prefix of what was appended, followed by any number of zeros.
	Append(file string, b []byte) error
	// Sync makes all appends durable.
	Sync() error
	// Replace replaces the contents of files, all or none. They are durable when it returns.
	Replace(files map[string][]byte) error
	// Read returns the contents of a file; ok is false if there is none.
	Read(file string) (b []byte, ok bool)
}

// Fallible is how a [Disk] or a raft.Storage reports failed reads.
type Fallible interface {
	// ReadErr returns the error of the first read that has failed, or nil. A file that does not
	// exist is no failure.
	ReadErr() error
}

// ErrRead is wrapped by the error of a failed read.
var ErrRead = errors.New("failed read")

// CheckRead returns an error if disk is [Fallible] and has failed a read, or if it has returned
// contents that are shorter than the size that it states.
func CheckRead(disk any, name string, contents []byte, size int) error {
	if f, ok := disk.(Fallible); ok {
		if err := f.ReadErr(); err != nil {
			return fmt.Errorf("%w of %s: %w", ErrRead, name, err)
		}
	}
	if len(contents) < size {
		return fmt.Errorf("%w of %s: got %d of its %d bytes", ErrRead, name, len(contents), size)
	}
	return nil
}

// Read returns the contents of a log, which are empty if it does not exist.
//
// A disk can confirm that by being [Fallible], or with a method Size(file string) int. On any
// other, Read creates the file by appending to it, which destroys nothing, and must then be able
// to read it.
func Read(d Disk, file string) ([]byte, error) {
	log, ok := d.Read(file)
	if sized, is := d.(interface{ Size(file string) int }); is {
		return log, CheckRead(d, file, log, sized.Size(file))
	}
	if _, is := d.(Fallible); is || ok {
		return log, CheckRead(d, file, log, 0)
	}
	for _, probe := range [][]byte{{}, {0}} { // some disks have no empty files; zeros are cut
		err := Await(0, func() error { return errors.Join(d.Append(file, probe), d.Sync()) })
		if err != nil {
			return nil, fmt.Errorf("creating %s: %w", file, err)
		}
		if log, ok = d.Read(file); ok {
			return log, nil
		}
	}
	return nil, fmt.Errorf("%w of %s: the disk writes it, but does not find it", ErrRead, file)
}
