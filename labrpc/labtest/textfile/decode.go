package textfile

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"io"
	"unicode/utf16"
	"unicode/utf8"
)

// byteOrderMark is the character that may begin a text file to indicate its encoding.
const byteOrderMark = '\ufeff'

// Decode returns a reader for the text of r, without a leading byte order mark. It converts UTF-16
// that has such a mark to UTF-8, and leaves any other input as it is.
func Decode(r io.Reader) *bufio.Reader {
	in := peeker{Reader: bufio.NewReader(r)}
	switch string(in.peek(codeUnitSize)) {
	case "\xff\xfe":
		in.Reader = bufio.NewReader(&utf16Reader{in: in, order: binary.LittleEndian})
	case "\xfe\xff":
		in.Reader = bufio.NewReader(&utf16Reader{in: in, order: binary.BigEndian})
	}
	const mark = string(byteOrderMark)
	if string(in.peek(len(mark))) == mark {
		in.Discard(len(mark))
	}
	return in.Reader
}

// The sizes of UTF-16 characters, in bytes.
const (
	codeUnitSize      = 2
	surrogatePairSize = 4
)

// A utf16Reader converts UTF-16 to UTF-8. What is invalid stays so: an unpaired surrogate or an odd
// final byte becomes the byte 0xFF.
type utf16Reader struct {
	in    peeker
	order binary.ByteOrder
	out   bytes.Buffer // converted text that has not been read yet
}

func (u *utf16Reader) Read(b []byte) (int, error) {
	for u.out.Len() < len(b) {
		next := u.in.peek(surrogatePairSize)
		if len(next) == 0 {
			break
		}
		r, size := u.decodeRune(next)
		if utf8.ValidRune(r) {
			u.out.WriteRune(r)
		} else {
			u.out.WriteByte(0xff)
		}
		u.in.Discard(size)
	}
	if u.out.Len() == 0 {
		return u.in.Read(b) // The input is exhausted, so this returns its error or io.EOF.
	}
	return u.out.Read(b)
}

// decodeRune returns the first character of data, which must not be empty, and its size in bytes.
// If there is none, r is not a valid rune.
func (u *utf16Reader) decodeRune(data []byte) (r rune, size int) {
	if len(data) < codeUnitSize {
		return -1, len(data)
	}
	first := rune(u.order.Uint16(data))
	if len(data) >= surrogatePairSize {
		second := rune(u.order.Uint16(data[codeUnitSize:]))
		if pair := utf16.DecodeRune(first, second); pair != utf8.RuneError {
			return pair, surrogatePairSize
		}
	}
	return first, codeUnitSize
}
