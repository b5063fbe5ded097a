package textfile

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"io"
	"unicode/utf16"
	"unicode/utf8"
)

const bom = "\ufeff"

// sniffSize is how many bytes at the start of a file decide its encoding.
const sniffSize = 512

// Decode returns the text of r as UTF-8 without a byte order mark. It converts UTF-16 that has
// such a mark or is mostly ASCII. Anything else passes unchanged.
func Decode(r io.Reader) *bufio.Reader {
	in := bufio.NewReader(r)
	if order := UTF16(peek(&in, sniffSize)); order != nil {
		in = bufio.NewReader(&utf16Reader{in: in, order: order})
	}
	if string(peek(&in, len(bom))) == bom {
		in.Discard(len(bom))
	}
	return in
}

// peek returns up to n bytes without consuming them. bufio reports an error only once, so peek
// replaces a reader that failed with one that fails after these bytes.
func peek(in **bufio.Reader, n int) []byte {
	start, err := (*in).Peek(n)
	if err != nil {
		*in = bufio.NewReader(io.MultiReader(bytes.NewReader(start), failing{err}))
	}
	return start
}

type failing struct{ err error }

func (f failing) Read([]byte) (int, error) { return 0, f.err }

// UTF16 returns the byte order of a file that begins with start, or nil if it is not UTF-16 text
// that [Decode] converts.
func UTF16(start []byte) binary.ByteOrder {
	units := min(len(start), sniffSize) / 2
	for _, order := range []binary.ByteOrder{binary.LittleEndian, binary.BigEndian} {
		ascii, control := 0, false
		for i := range units {
			unit := order.Uint16(start[2*i:])
			control = control || unit < '\t'
			if unit < utf8.RuneSelf {
				ascii++
			}
		}
		if units > 0 && !control && (order.Uint16(start) == 0xfeff || ascii > max(1, units/2)) {
			return order
		}
	}
	return nil
}

// utf16Reader converts UTF-16 to UTF-8. Half a character becomes U+FFFD.
type utf16Reader struct {
	in    *bufio.Reader
	order binary.ByteOrder
	out   bytes.Buffer
}

func (u *utf16Reader) Read(b []byte) (int, error) {
	for u.out.Len() < len(b) {
		next := peek(&u.in, 4)
		if len(next) == 0 {
			break
		}
		r, size := utf8.RuneError, 1
		if len(next) >= 2 {
			r = rune(u.order.Uint16(next))
			size = 2
		}
		if len(next) == 4 {
			pair := utf16.DecodeRune(r, rune(u.order.Uint16(next[2:])))
			if pair != utf8.RuneError {
				r, size = pair, 4
			}
		}
		u.out.WriteRune(r)
		u.in.Discard(size)
	}
	if u.out.Len() == 0 {
		return u.in.Read(b) // for its error
	}
	return u.out.Read(b)
}

// Binary describes a file that begins with start if it has a common binary format, as in "a zip
// archive: unpack it first". Otherwise it returns "".
func Binary(start []byte) string {
	for _, kind := range []struct {
		at          int
		magic, what string
	}{
		{0, "\x1f\x8b\x08", "a gzip archive: unpack it first"},
		{0, "PK\x03\x04", "a zip archive: unpack it first"},
		{0, "\xfd7zXZ\x00", "an xz archive: unpack it first"},
		{0, "\x28\xb5\x2f\xfd", "a zstd archive: unpack it first"},
		{4, "1AY&SY", "a bzip2 archive: unpack it first"},
		{257, "ustar\x00", "a tar archive: unpack it first"},
		{257, "ustar  \x00", "a tar archive: unpack it first"},
		{0, "%PDF-", "a PDF document"},
		{0, "SQLite format 3\x00", "an SQLite database"},
		{0, "\x7fELF", "a program"},
	} {
		if bytes.HasPrefix(start[min(kind.at, len(start)):], []byte(kind.magic)) {
			return kind.what
		}
	}
	return ""
}
