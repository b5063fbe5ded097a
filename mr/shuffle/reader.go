package shuffle

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"

	"6.824/mr/store"
)

// ErrTorn means that a file is incomplete or corrupt.
var ErrTorn = errors.New("the file is torn")

// BadFile is the error for an unreadable output of a map task: the file is missing or torn.
type BadFile struct {
	Name string
	Err  error
}

func (e *BadFile) Error() string { return fmt.Sprintf("%s: %v", e.Name, e.Err) }
func (e *BadFile) Unwrap() error { return e.Err }

// reader reads the records of a region.
type reader struct {
	index   int // of the file, in the order of the merge
	name    string
	file    store.Source
	buf     *bufio.Reader
	left    uint64 // bytes of the region after the current block
	sum     uint32 // checksum of the blocks so far
	wantSum uint32 // checksum of the whole region, from the file's index
	block   []byte // the unread rest of the current block, which is verified
	peeked  int    // bytes of buf that hold the current block, to discard before the next
	key     []byte
	runs    uint64 // unread runs of the current record
	last    string // the last value; an equal next value reuses the string
	v1      bool   // the file is of version 1
	err     error
}

// openRegion opens a region of a file.
func openRegion(s store.Store, index int, name string, p int) (*reader, error) {
	f, err := s.Open(name)
	if err != nil {
		return nil, &BadFile{name, err}
	}
	e, err := readEntry(f, p)
	if err != nil {
		f.Close()
		return nil, &BadFile{name, err}
	}
	r := &reader{index: index, name: name, file: f, left: e.length, wantSum: e.sum, v1: e.v1}
	if r.v1 {
		r.verifyV1(e)
	}
	region := io.NewSectionReader(f, int64(e.offset), int64(e.length))
	r.buf = bufio.NewReaderSize(region, int(min(blockHead+blockSize, max(e.length, 16))))
	return r, nil
}

// readEntry reads the entry for a region from the index of a file.
func readEntry(f store.Source, p int) (e entry, err error) {
	size := f.Size()
	tail := make([]byte, tailSize)
	if size < int64(tailSize) {
		return e, fmt.Errorf("%w: only %d bytes", ErrTorn, size)
	}
	if _, err := f.ReadAt(tail, size-int64(tailSize)); err != nil && err != io.EOF {
		return e, err
	}
	regions := int64(binary.LittleEndian.Uint32(tail))
	from := size - int64(tailSize) - regions*entrySize
	v1 := string(tail[8:]) == magicV1
	if string(tail[8:]) != magic && !v1 || from < 0 || int64(p) >= regions {
		return e, fmt.Errorf("%w: no valid trailer", ErrTorn)
	}
	index := make([]byte, regions*entrySize)
	if _, err := f.ReadAt(index, from); err != nil && err != io.EOF {
		return e, err
	}
	if crc32.Checksum(index, castagnoli) != binary.LittleEndian.Uint32(tail[4:]) {
		return e, fmt.Errorf("%w: wrong checksum of the index", ErrTorn)
	}
	b := index[p*entrySize:]
	e = entry{binary.LittleEndian.Uint64(b), binary.LittleEndian.Uint64(b[8:]),
		binary.LittleEndian.Uint32(b[16:]), v1}
	if e.offset > uint64(from) || e.length > uint64(from)-e.offset {
		return e, fmt.Errorf("%w: the index points beyond the end", ErrTorn)
	}
	return e, nil
}

// nextKey advances to the next record, once all runs of the current one are read. It returns false
// at the end of the region or after an error.
func (r *reader) nextKey() bool {
	if r.err != nil {
		return false
	}
	if len(r.block) == 0 && r.left == 0 {
		if r.sum != r.wantSum {
			r.fail(errors.New("blocks are missing"))
		}
		return false
	}
	r.key = append(r.key[:0], r.bytes()...)
	r.runs = r.uvarint()
	return r.err == nil
}

// nextRun reads the next run of the current record.
func (r *reader) nextRun() run {
	r.runs--
	n := r.uvarint()
	if value := r.bytes(); len(value) > blockSize { // too large to keep, for each file of a merge
		return run{string(value), int(n)}
	} else if string(value) != r.last {
		r.last = string(value)
	}
	return run{r.last, int(n)}
}

// nextBlock reads the next block. The block is verified before anything in it is used: otherwise
// the job's functions would be blamed for corrupt data.
func (r *reader) nextBlock() bool {
	if r.err != nil {
		return false
	}
	r.buf.Discard(r.peeked)
	r.peeked = 0
	if r.v1 {
		return r.nextV1()
	}
	head, err := r.buf.Peek(blockHead)
	if err != nil {
		r.fail(err)
		return false
	}
	n, sum := binary.LittleEndian.Uint32(head), binary.LittleEndian.Uint32(head[4:])
	if n == 0 || n > blockSize || uint64(blockHead+n) > r.left {
		r.fail(fmt.Errorf("invalid block size %d", n))
		return false
	}
	b, err := r.buf.Peek(blockHead + int(n))
	if err != nil {
		r.fail(err)
		return false
	}
	r.sum = crc32.Update(r.sum, castagnoli, b[blockHead:])
	if r.sum != sum {
		r.fail(errors.New("wrong checksum"))
		return false
	}
	r.block, r.peeked = b[blockHead:], len(b)
	r.left -= uint64(len(b))
	return true
}

// fill reports whether there are unread bytes. It reads the next block if the current one has
// none.
func (r *reader) fill() bool { return len(r.block) > 0 || r.nextBlock() }

func (r *reader) uvarint() (x uint64) {
	if x, n := binary.Uvarint(r.block); n > 0 {
		r.block = r.block[n:]
		return x
	}
	for shift := 0; shift < 64; shift += 7 { // the number spans blocks
		if ok := r.fill(); !ok {
			return 0
		}
		c := r.block[0]
		r.block = r.block[1:]
		x |= uint64(c&0x7f) << shift
		if c < 0x80 {
			return x
		}
	}
	r.fail(errors.New("invalid number"))
	return 0
}

// bytes reads a length-prefixed string. It is valid until the next read.
func (r *reader) bytes() []byte {
	n := r.uvarint()
	if n <= uint64(len(r.block)) {
		b := r.block[:n]
		r.block = r.block[n:]
		return b
	}
	if n > uint64(len(r.block))+r.left {
		r.fail(io.ErrUnexpectedEOF)
		return nil
	}
	long := make([]byte, 0, n)
	for uint64(len(long)) < n {
		if ok := r.fill(); !ok {
			return nil
		}
		k := min(n-uint64(len(long)), uint64(len(r.block)))
		long = append(long, r.block[:k]...)
		r.block = r.block[k:]
	}
	return long
}

func (r *reader) fail(err error) {
	if r.err == nil {
		r.runs = 0
		r.err = &BadFile{r.name, fmt.Errorf("%w: %w", ErrTorn, err)}
	}
}
