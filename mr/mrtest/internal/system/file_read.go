package system

import (
	"errors"
	"io"
	"io/fs"
	"syscall"
)

// Read reads up to len(b) bytes from the current offset.
func (f *File) Read(b []byte) (n int, err error) {
	err = f.runStep("read", "Read", func(p *Process, step Step) error {
		var err error
		n, err = f.readLocked(p, step, b, f.offset)
		f.offset += n
		return err
	})
	f.waitForTransfer(n)
	return n, err
}

// ReadAt reads len(b) bytes from the given offset. It returns io.EOF if the file ends earlier.
func (f *File) ReadAt(b []byte, offset int64) (n int, err error) {
	switch {
	case f == nil:
		return 0, fs.ErrInvalid
	case offset < 0:
		return 0, pathError("readat", f.name, errors.New("negative offset"))
	case len(b) == 0:
		return 0, nil
	}

	err = f.runStep("read", "ReadAt", func(p *Process, step Step) error {
		var err error
		n, err = f.readLocked(p, step, b, int(offset))
		if err == nil && n < len(b) {
			return io.EOF
		}
		return err
	})
	f.waitForTransfer(n)
	return n, err
}

// readLocked copies the data at offset into b, and records the read in the file's history.
// system.mu must be held.
func (f *File) readLocked(p *Process, step Step, b []byte, offset int) (int, error) {
	switch {
	case len(b) == 0:
		return 0, nil
	case !f.isReadable():
		return 0, syscall.EBADF
	case f.node.IsDir():
		return 0, syscall.EISDIR
	case f.isDevice():
		return p.readDevice(f.node, b)
	}

	if !f.wasRead {
		f.wasRead = true
		f.system.historyOf(f.node).readers++
	}
	if offset >= len(f.node.Data) {
		f.recordEOF(p, step)
		return 0, io.EOF
	}
	return copy(b, f.node.Data[offset:]), nil
}
