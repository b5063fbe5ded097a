package files

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
)

// Read returns the contents of a file; ok is false if there is none, or if the read has failed.
// See ReadErr.
func (d *Dir) Read(name string) (b []byte, ok bool) {
	err := d.read(name, func(f *file) error {
		b = make([]byte, f.size.Load())
		return d.failedRead(name, f.read(b, 0))
	})
	if err != nil {
		return nil, false
	}
	return b, true
}

// ReadAt fills p with the contents of a file from an offset on, or returns an error.
func (d *Dir) ReadAt(name string, p []byte, offset int64) error {
	return d.read(name, func(f *file) error {
		if size := f.size.Load(); offset < 0 || offset > size-int64(len(p)) {
			return fmt.Errorf("reading %d bytes at %d of %s, which has %d: %w", len(p), offset,
				d.join(name+logSuffix), size, io.ErrUnexpectedEOF)
		}
		return d.failedRead(name, f.read(p, offset))
	})
}

func (d *Dir) read(name string, do func(*file) error) error {
	d.swapping.RLock()
	defer d.swapping.RUnlock()
	d.mu.Lock()
	f, closed := d.files[name], d.closed
	if f != nil && !closed {
		f.readers.Add(1)
		defer f.readers.Done()
	}
	d.mu.Unlock()
	switch {
	case closed:
		return d.failedRead(name, fs.ErrClosed)
	case f == nil:
		return &fs.PathError{Op: "read", Path: d.join(name + logSuffix), Err: fs.ErrNotExist}
	}
	return do(f)
}

// failedRead records err, unless it is nil.
func (d *Dir) failedRead(name string, err error) error {
	if err == nil {
		return nil
	}
	err = fmt.Errorf("%s: %w", d.join(name+logSuffix), err)
	d.mu.Lock()
	defer d.mu.Unlock()
	d.readErr = cmp.Or(d.readErr, err)
	return err
}

// ReadErr returns the error of the first Read or ReadAt that the disk has failed, or nil.
func (d *Dir) ReadErr() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.readErr
}

// Size returns the size of a file in bytes, or 0 if there is none.
func (d *Dir) Size(name string) int { return int(d.lookup(name).size.Load()) }

// DurableSize returns how many bytes of a file would survive a power failure.
func (d *Dir) DurableSize(name string) int { return int(d.lookup(name).durable.Load()) }

var noFile file

func (d *Dir) lookup(name string) *file {
	d.mu.Lock()
	defer d.mu.Unlock()
	return cmp.Or(d.files[name], &noFile)
}

// ReadFile returns the contents of a plain file. See [Dir.WriteFile].
func (d *Dir) ReadFile(name string) ([]byte, error) {
	if !validName.MatchString(name) {
		return nil, fmt.Errorf("%w: file name %q", fs.ErrInvalid, name)
	}
	f, size, err := d.fs.Open(d.join(name))
	if err != nil {
		return nil, err
	}
	b := make([]byte, size)
	if err := errors.Join(readAt(f, b, 0), f.Close()); err != nil {
		return nil, fmt.Errorf("reading %s: %w", d.join(name), err)
	}
	return b, nil
}
