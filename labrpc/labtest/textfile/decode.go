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

// sniffSize is the number of bytes at the start of a file that are used to detect its format.
const sniffSize = 512

// Decode returns a reader for the text of r in UTF-8, without a leading byte order mark. Input
// that looks like UTF-16 is converted. Any other input is assumed to be UTF-8 already.
func Decode(r io.Reader) *bufio.Reader {
	in := peeker{Reader: bufio.NewReader(r)}
	if order := UTF16(in.peek(sniffSize)); order != nil {
		in.Reader = bufio.NewReader(&utf16Reader{in: in, order: order})
	}
	const mark = string(byteOrderMark)
	if string(in.peek(len(mark))) == mark {
		in.Discard(len(mark))
	}
	return in.Reader
}

// UTF16 returns the byte order of the file whose first bytes are head, or nil if the file does not
// look like UTF-16. To be recognized, the text must have a byte order mark or be mostly ASCII.
func UTF16(head []byte) binary.ByteOrder {
	head = head[:min(len(head), sniffSize)]
	for _, order := range []binary.ByteOrder{binary.LittleEndian, binary.BigEndian} {
		if looksLikeUTF16(head, order) {
			return order
		}
	}
	return nil
}

// The sizes of UTF-16 characters, in bytes.
const (
	codeUnitSize      = 2
	surrogatePairSize = 4
)

// looksLikeUTF16 reports whether data is plausible UTF-16 text in the given byte order.
func looksLikeUTF16(data []byte, order binary.ByteOrder) bool {
	units := len(data) / codeUnitSize
	if units == 0 {
		return false
	}
	asciiUnits := 0
	for i := range units {
		unit := order.Uint16(data[i*codeUnitSize:])
		if unit < '\t' { // These control characters indicate binary data.
			return false
		}
		if unit < utf8.RuneSelf {
			asciiUnits++
		}
	}
	isMostlyASCII := asciiUnits > max(1, units/2)
	return isMostlyASCII || order.Uint16(data) == byteOrderMark
}

// A utf16Reader converts UTF-16 to UTF-8. Unpaired surrogates and an odd final byte become U+FFFD.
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
		u.out.WriteRune(r)
		u.in.Discard(size)
	}
	if u.out.Len() == 0 {
		return u.in.Read(b) // The input is exhausted, so this returns its error or io.EOF.
	}
	return u.out.Read(b)
}

// decodeRune returns the first character of data, which must not be empty, and its size in bytes.
func (u *utf16Reader) decodeRune(data []byte) (r rune, size int) {
	if len(data) < codeUnitSize {
		return utf8.RuneError, len(data)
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
