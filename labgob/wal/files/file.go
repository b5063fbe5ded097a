package files

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"

	"6.824/labgob/wal"
)

// A file is an open file of a Dir. header.go has its layout.
type file struct {
	File
	readers sync.WaitGroup // it is not closed under them

	size, durable atomic.Int64 // of the contents

	mu     sync.Mutex // held to change the next two fields, or to read them beside the writer
	tail   []byte     // the end of the contents that is not in its place, but left to the header
	tailAt int64      // the offset of tail in the contents; undefined if tail is empty

	// These belong to the writer.
	length  int64  // on disk, with header and zeros
	batch   batch  // what is not synced yet
	carried []byte // the contents before the batch that are durable only in the header
	buf     []byte
}

// largeAppend is the size in bytes from which an append is not worth writing zeros ahead of.
const largeAppend = 64 << 10

func (f *file) append(b []byte) error {
	tailAt := f.batch.end - int64(len(f.tail))
	if f.canCarry(len(b)) {
		f.setTail(append(f.tail, b...), tailAt)
	} else {
		if err := f.write(f.tail, tailAt); err != nil {
			return err
		}
		if err := f.write(b, f.batch.end); err != nil {
			return err
		}
		f.setTail(f.tail[:0], 0)
	}
	f.batch.add(b)
	f.size.Store(f.batch.end)
	return nil
}

// canCarry reports whether the header can carry the batch with n more bytes. Their place must
// exist, so that repair needs no free space.
func (f *file) canCarry(n int) bool {
	allInTail := f.batch.end-f.batch.start <= int64(len(f.tail))
	return allInTail && len(f.tail)+n <= maxCarried && contentsAt+f.batch.end+int64(n) <= f.length
}

func (f *file) setTail(tail []byte, at int64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.tail, f.tailAt = tail, at
}

// write writes contents to their place, and zeros after them if the file has to grow.
func (f *file) write(b []byte, offset int64) error {
	if len(b) == 0 {
		return nil
	}
	at := contentsAt + offset
	if _, err := f.WriteAt(b, at); err != nil {
		return err
	}
	if at += int64(len(b)); at > f.length {
		f.length = at
		if len(b) < largeAppend {
			ahead := min(4*at, int64(len(zeros))) - at%contentsAt // a small file stays small
			if _, err := f.WriteAt(zeros[:ahead], at); err != nil {
				return err
			}
			f.length += ahead
		}
	}
	return nil
}

// sync makes the batch durable, and begins the next.
func (f *file) sync() error {
	stated, carried := f.batch, f.carried
	if len(f.tail) > 0 {
		stated, carried = emptyBatch(f.batch.end), f.tail
	}
	f.buf = stated.header(f.buf, carried)
	if _, err := f.WriteAt(f.buf, 0); err != nil {
		return err
	}
	if err := f.SyncData(); err != nil {
		return err
	}
	f.batch, f.carried = emptyBatch(f.batch.end), append(f.carried[:0], f.tail...)
	f.size.Store(f.batch.end)
	f.durable.Store(f.batch.end)
	return nil
}

// read fills p with the contents from an offset on, which must exist.
func (f *file) read(p []byte, offset int64) error {
	f.mu.Lock()
	if len(f.tail) > 0 && offset+int64(len(p)) > f.tailAt {
		onDisk := max(f.tailAt-offset, 0)
		copy(p[onDisk:], f.tail[offset+onDisk-f.tailAt:])
		p = p[:onDisk]
	}
	f.mu.Unlock()
	return readAt(f, p, contentsAt+offset)
}

// inspect finds out where the contents end. It changes nothing on disk.
func (f *file) inspect() error {
	sector := make([]byte, min(f.length, sectorSize))
	if err := readAt(f, sector, 0); err != nil {
		return err
	}
	stated, carried, err := parseHeader(sector)
	if err != nil {
		return err
	}
	has := max(f.length-contentsAt, 0)
	if has < stated.start {
		return damage(f.length, fmt.Errorf("%w: the file ends, but %d bytes were synced",
			wal.ErrIncomplete, contentsAt+stated.start))
	}
	f.batch, f.carried = emptyBatch(stated.start), carried
	err = f.each(stated.start, min(stated.end, has), func(p []byte, _ int64) error {
		f.batch.add(p)
		return nil
	})
	switch {
	case err != nil:
		return err
	case f.batch.end < stated.end || f.batch.filled < stated.filled: // a crash during the sync
		f.batch = emptyBatch(stated.start)
	case f.batch.sum != stated.sum:
		return damage(contentsAt+stated.start, fmt.Errorf("last write: %w", wal.ErrChecksum))
	}
	return nil
}

// repair makes what inspect has found durable in its place, with only zeros after it.
func (f *file) repair() error {
	if err := f.write(f.carried, f.batch.start-int64(len(f.carried))); err != nil {
		return err
	}
	// After a failed sync, Linux keeps the data in its cache, but never tries to write it again.
	err := f.each(f.batch.start, f.batch.end, func(p []byte, at int64) error {
		_, err := f.WriteAt(p, at)
		return err
	})
	if err != nil {
		return err
	}
	err = f.each(f.batch.end, f.length-contentsAt, func(p []byte, at int64) (err error) {
		if blank := zeros[:len(p)]; !bytes.Equal(p, blank) {
			_, err = f.WriteAt(blank, at)
		}
		return err
	})
	if err != nil {
		return err
	}
	return f.sync()
}

// each reads a range of the contents in pieces, and passes them on with their offsets on disk.
func (f *file) each(from, to int64, visit func(p []byte, at int64) error) error {
	buf := make([]byte, max(min(to-from, int64(len(zeros))), 0))
	for ; from < to; from += int64(len(buf)) {
		p := buf[:min(to-from, int64(len(buf)))]
		if err := readAt(f, p, contentsAt+from); err != nil {
			return err
		}
		if err := visit(p, contentsAt+from); err != nil {
			return err
		}
	}
	return nil
}

func (f *file) close() error {
	f.readers.Wait()
	return f.Close()
}

// readAt fills p, or returns an error.
func readAt(f File, p []byte, at int64) error {
	if len(p) == 0 {
		return nil
	}
	n, err := f.ReadAt(p, at)
	switch {
	case n == len(p):
		return nil
	case err == nil || errors.Is(err, io.EOF):
		return io.ErrUnexpectedEOF
	}
	return err
}
