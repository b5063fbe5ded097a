// Package codec encodes the numbers and byte strings that Raft's records on disk and its message
// headers consist of.
package codec

import (
	"encoding/binary"
	"math"
)

// AppendInts appends each value as an unsigned varint.
func AppendInts(b []byte, values ...int) []byte {
	for _, v := range values {
		b = binary.AppendUvarint(b, uint64(v))
	}
	return b
}

// AppendBytes appends the length of data, and then data.
func AppendBytes(b, data []byte) []byte { return append(AppendInts(b, len(data)), data...) }

// AppendBool appends one byte, 1 or 0.
func AppendBool(b []byte, v bool) []byte {
	if v {
		return append(b, 1)
	}
	return append(b, 0)
}

// A Reader decodes input that may be malformed. After the first error, all of its methods return
// zeros, so a caller reads all fields and then checks Failed once.
type Reader struct {
	rest   []byte
	failed bool
}

// NewReader returns a Reader of b. The slices that the Reader returns alias b.
func NewReader(b []byte) *Reader { return &Reader{rest: b} }

// Failed reports whether a read has met malformed input, or the end of the input.
func (r *Reader) Failed() bool { return r.failed }

// Fail records that what was read is malformed.
func (r *Reader) Fail() { r.failed = true }

// Len returns the number of unread bytes.
func (r *Reader) Len() int { return len(r.rest) }

// More reports whether there are unread bytes, and no read has failed.
func (r *Reader) More() bool { return len(r.rest) > 0 && !r.failed }

// Take reads n bytes.
func (r *Reader) Take(n int) []byte {
	if r.failed || n > len(r.rest) {
		r.failed = true
		return nil
	}
	b := r.rest[:n:n]
	r.rest = r.rest[n:]
	return b
}

// Bytes reads what AppendBytes has written.
func (r *Reader) Bytes() []byte { return r.Take(r.Int()) }

// Byte reads one byte.
func (r *Reader) Byte() byte {
	if b := r.Take(1); b != nil {
		return b[0]
	}
	return 0
}

// Bool reads what AppendBool has written.
func (r *Reader) Bool() bool { return r.Byte() != 0 }

// Uint32 reads four bytes as a little-endian number.
func (r *Reader) Uint32() uint32 {
	if b := r.Take(4); b != nil {
		return binary.LittleEndian.Uint32(b)
	}
	return 0
}

// Uvarint reads an unsigned varint.
func (r *Reader) Uvarint() uint64 {
	if b := r.rest; len(b) > 0 && b[0] < 0x80 && !r.failed { // most numbers are small
		r.rest = b[1:]
		return uint64(b[0])
	}
	v, n := binary.Uvarint(r.rest)
	if r.failed || n <= 0 {
		r.failed = true
		return 0
	}
	r.rest = r.rest[n:]
	return v
}

// Int reads an unsigned varint that fits into an int.
func (r *Reader) Int() int {
	v := r.Uvarint()
	if v > math.MaxInt {
		r.failed = true
		return 0
	}
	return int(v)
}
