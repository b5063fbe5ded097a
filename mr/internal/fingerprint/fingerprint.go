// Package fingerprint notices an input file that is truncated or replaced during a job, without
// reading it twice. A fingerprint is a size, and a checksum of a sample of the file up to that
// size: its first and last 2 KiB. So a file that only grows keeps its fingerprint, and so does one
// that is changed only between the two samples.
package fingerprint

import (
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"io"

	"6.824/mr/store"
)

// sampleSize is how many bytes of a file a fingerprint covers at most.
const sampleSize = 4 << 10

// ErrChanged is the error for a file that does not have its fingerprint.
var ErrChanged = errors.New("the file has changed during the job")

// Fingerprint identifies a version of a file.
type Fingerprint struct {
	Size   int64
	Sum    uint32
	Origin Origin
	Mapped int64 // for ThisTask: the size of the file when it was mapped

	Undecoded bool // in an order: an earlier release has mapped a piece of the file as plain bytes
}

// Origin says who has taken the fingerprint that a map task gets.
type Origin int8

// The origins.
const (
	Nobody      Origin = iota // there is no Sum; Size is where the file's last piece ends
	Coordinator               // from the file of that name on the coordinator's machine
	OtherTask                 // a task that has mapped another piece of the file
	ThisTask                  // the attempt that reports it, or an earlier one whose output is lost
)

// Take returns the fingerprint of the first size bytes of f, without an origin.
func Take(f store.Source, size int64) (Fingerprint, error) {
	sample, err := readSample(f, size)
	return Fingerprint{Size: size, Sum: crc32.ChecksumIEEE(sample)}, err
}

// Check returns [ErrChanged] if f does not have the fingerprint, or the error of a read.
func (p Fingerprint) Check(f store.Source) error {
	if size := max(p.Size, p.Mapped); f.Size() < size {
		return fmt.Errorf("%w: it has %d bytes, and had %d", ErrChanged, f.Size(), size)
	}
	now, err := Take(f, p.Size)
	if err != nil || now.Sum == p.Sum {
		return err
	}
	return fmt.Errorf("%w: it has other contents, or this worker sees another file of that name",
		ErrChanged)
}

// readSample returns the sample of the first size bytes of f. It is all of them if they are few.
func readSample(f store.Source, size int64) ([]byte, error) {
	f = Prefix(f, size)
	sample := make([]byte, max(0, min(size, sampleSize)))
	half := len(sample) / 2
	head, tail := sample[:half], sample[half:]
	if n, err := f.ReadAt(head, 0); n < len(head) {
		return nil, err
	}
	if n, err := f.ReadAt(tail, size-int64(len(tail))); n < len(tail) {
		return nil, err
	}
	return sample, nil
}

// Prefix returns the first size bytes of f. If f ends before those do, a read returns
// [ErrChanged], and not an io.EOF that would pass for the end of the input.
func Prefix(f store.Source, size int64) store.Source {
	return source{io.NewSectionReader(endless{f}, 0, size), f}
}

// Cache returns f, which it has read into memory if the file is no larger than a sample. So taking
// the fingerprint of a small file does not read it again.
func Cache(f store.Source) (store.Source, error) {
	size := f.Size()
	if size > sampleSize {
		return f, nil
	}
	contents := make([]byte, size)
	if n, err := Prefix(f, size).ReadAt(contents, 0); n < len(contents) {
		return nil, err
	}
	return source{io.NewSectionReader(bytes.NewReader(contents), 0, size), f}, nil
}

type source struct {
	*io.SectionReader
	io.Closer
}

// endless is a file that must not end within any read.
type endless struct{ file io.ReaderAt }

func (e endless) ReadAt(b []byte, at int64) (int, error) {
	n, err := e.file.ReadAt(b, at)
	if n < len(b) && err == io.EOF {
		err = fmt.Errorf("%w: it ends before its stated size", ErrChanged)
	}
	return n, err
}
