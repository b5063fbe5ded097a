// Package charset converts text to UTF-8. Text is UTF-8 unless a byte order mark or the user says
// otherwise, and bytes that do not fit the encoding are an error.
package charset

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
	"golang.org/x/text/transform"
)

// ErrNotText is the error for a NUL, or for bytes that are invalid in their encoding.
var ErrNotText = errors.New("it is not text")

// An Encoding is a character encoding. The zero Encoding is UTF-8. A pointer to one is a
// [flag.Value].
type Encoding struct {
	name  string
	codec encoding.Encoding // nil for UTF-8
}

// Set selects an encoding by any of its names on the web or at IANA.
func (e *Encoding) Set(name string) error {
	index := htmlindex.Name
	codec, err := htmlindex.Get(name)
	if err != nil || codec == encoding.Replacement {
		index = ianaindex.MIME.Name
		codec, _ = ianaindex.MIME.Encoding(name) // nil if unknown or unsupported
	}
	switch codec {
	case nil, encoding.Replacement:
		return errors.New("unknown encoding; try gbk, gb18030, big5, shift_jis, euc-kr, " +
			"windows-1252, cp850 or utf-16le")
	case unicode.UTF8:
		*e = Encoding{}
		return nil
	}
	name, err = index(codec)
	*e = Encoding{name: strings.ToLower(name), codec: codec}
	return err
}

// String returns the standard name of the encoding.
func (e Encoding) String() string {
	if e.IsUTF8() {
		return "utf-8"
	}
	return e.name
}

// IsUTF8 reports whether text in this encoding needs no conversion.
func (e Encoding) IsUTF8() bool { return e.codec == nil }

// marks lists the byte order marks. That of UTF-16LE is a prefix of an earlier one.
var marks = []struct {
	bytes    string
	encoding Encoding
}{
	{"\xff\xfe\x00\x00", Encoding{"utf-32le", utf32.UTF32(utf32.LittleEndian, utf32.IgnoreBOM)}},
	{"\x00\x00\xfe\xff", Encoding{"utf-32be", utf32.UTF32(utf32.BigEndian, utf32.IgnoreBOM)}},
	{"\xff\xfe", Encoding{"utf-16le", unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)}},
	{"\xfe\xff", Encoding{"utf-16be", unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)}},
	{"\xef\xbb\xbf", Encoding{}},
}

// Of returns the encoding of the file whose first bytes are head: that of its byte order mark, or
// e if it has none.
func (e Encoding) Of(head []byte) Encoding {
	for _, mark := range marks {
		if bytes.HasPrefix(head, []byte(mark.bytes)) {
			return mark.encoding
		}
	}
	return e
}

// Reader returns the text of r in UTF-8. A byte order mark becomes U+FEFF. A read fails with
// [ErrNotText] if r is not text in this encoding.
func (e Encoding) Reader(r io.Reader) io.Reader { return transform.NewReader(r, e.decoder()) }

// Decode is like [Encoding.Reader] for a string.
func (e Encoding) Decode(raw string) (string, error) {
	text, _, err := transform.String(e.decoder(), raw)
	return text, err
}

// CheckUTF8 returns [ErrNotText] unless text is UTF-8 without NUL.
func CheckUTF8(text string) error {
	if utf8.ValidString(text) && strings.IndexByte(text, 0) < 0 {
		return nil
	}
	return Encoding{}.notText()
}

func (e Encoding) notText() error { return fmt.Errorf("%w in %v", ErrNotText, e) }

// replacement is the character that the decoders of x/text write in place of invalid bytes.
const replacement = "\ufffd"

// A strictDecoder is a decoder that fails instead of replacing bytes.
type strictDecoder struct {
	transform.Transformer
	encoding Encoding
	spelling []byte // of the replacement character in the encoding; empty if it has none
}

func (e Encoding) decoder() strictDecoder {
	codec := e.codec
	if e.IsUTF8() {
		codec = unicode.UTF8
	}
	spelling, _ := codec.NewEncoder().Bytes([]byte(replacement))
	return strictDecoder{Transformer: codec.NewDecoder(), encoding: e, spelling: spelling}
}

func (d strictDecoder) Transform(dst, src []byte, atEOF bool) (nDst, nSrc int, err error) {
	nDst, nSrc, err = d.Transformer.Transform(dst, src, atEOF)
	replaced := bytes.Count(dst[:nDst], []byte(replacement))
	if replaced > 0 && len(d.spelling) > 0 { // valid text may have the character, too
		replaced -= bytes.Count(src[:nSrc], d.spelling)
	}
	if replaced > 0 || bytes.IndexByte(dst[:nDst], 0) >= 0 {
		return 0, 0, d.encoding.notText()
	}
	return nDst, nSrc, err
}
