// Package mrtext lets the MapReduce commands read text in any encoding and script. It is not part
// of mr, so that the suites need not compile its tables.
package mrtext

import (
	"bufio"
	"bytes"
	"compress/gzip"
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

	"6.824/labrpc/labtest/textfile"
	"6.824/mr"
)

// Decoding returns an app that reads its input as -encoding says, and warns of files that it
// probably misreads. By default a plugin gets the bytes of its files: it may decode them itself.
func Decoding(app mr.App, name string, plugin bool) (mr.App, error) {
	name = strings.ToLower(name)
	d := decoder{name: name}
	switch name {
	case "raw":
		return app, nil
	case "", "auto":
	default:
		var err error
		if d.encoding, err = lookup(name); err != nil {
			return app, err
		}
	}
	if name != "" || !plugin {
		app.Decode = d.decode
	}
	mapf, decodes := app.Map, app.Decode != nil
	app.Map = func(t *mr.Task, file, contents string) {
		switch problem := d.problem(contents); {
		case problem == "":
		case decodes:
			warn(t, file, problem)
		default:
			warn(t, file, "is not UTF-8 text: give a plugin -encoding auto, NAME or raw")
		}
		mapf(t, file, contents)
	}
	return app, nil
}

// lookup returns the encoding with a name of the web or of IANA; nil for UTF-8.
func lookup(name string) (encoding.Encoding, error) {
	e, err := htmlindex.Get(name)
	if err != nil || e == encoding.Replacement {
		e, _ = ianaindex.IANA.Encoding(name) // nil if unknown or unsupported
	}
	switch e {
	case nil, encoding.Replacement:
		return nil, fmt.Errorf("unknown -encoding %q; try auto, raw, gbk, gb18030, big5, "+
			"shift_jis, euc-kr, windows-1252 or utf-16le", name)
	case unicode.UTF8:
		return nil, nil
	}
	return e, nil
}

// decoder has the encoding of files that don't identify their own.
type decoder struct {
	name     string
	encoding encoding.Encoding // nil: UTF-8
}

const gzipMagic = "\x1f\x8b\x08"

// decode is an [mr.App.Decode].
func (d decoder) decode(t *mr.Task, file string, in *bufio.Reader) (text io.Reader, err error) {
	start, err := peek(in)
	if err == nil && bytes.HasPrefix(start, []byte(gzipMagic)) {
		var z *gzip.Reader
		if z, err = gzip.NewReader(in); err != nil {
			return nil, explain(err)
		}
		in = bufio.NewReader(unzipped{z})
		text = in
		start, err = peek(in)
	}
	begins := func(mark string) bool { return bytes.HasPrefix(start, []byte(mark)) }
	switch {
	case err != nil:
		return nil, err
	case begins("\xff\xfe\x00\x00"), begins("\x00\x00\xfe\xff"):
		return utf32.UTF32(utf32.BigEndian, utf32.UseBOM).NewDecoder().Reader(in), nil
	case textfile.UTF16(start) != nil:
		return textfile.Decode(in), nil
	case textfile.Binary(start) != "":
		warn(t, file, "is "+textfile.Binary(start))
	case d.encoding != nil && !begins("\ufeff"):
		if looksLikeUTF8(start) {
			warn(t, file, "looks like UTF-8, but was read as "+d.name)
		}
		return d.encoding.NewDecoder().Reader(in), nil
	}
	return text, nil
}

func peek(in *bufio.Reader) ([]byte, error) {
	start, err := in.Peek(in.Size())
	if err == io.EOF {
		err = nil
	}
	return start, err
}

// looksLikeUTF8 reports whether the start of a file is valid UTF-8 and more than ASCII.
func looksLikeUTF8(start []byte) (multibyte bool) {
	for utf8.FullRune(start) {
		r, size := utf8.DecodeRune(start)
		if r == utf8.RuneError {
			return false
		}
		start, multibyte = start[size:], multibyte || size > 1
	}
	return multibyte
}

// problem says what is wrong with decoded text, "" if nothing.
func (d decoder) problem(text string) string {
	switch {
	case strings.IndexByte(text, 0) >= 0:
		return notText
	case !utf8.ValidString(text):
		return "is not UTF-8: name its encoding, as in -encoding gbk or -encoding windows-1252"
	case d.encoding != nil && strings.Contains(text, "\ufffd"):
		return "is not valid " + d.name
	}
	return ""
}

// unzipped reads a gzip file, with errors that say so.
type unzipped struct{ r *gzip.Reader }

func (u unzipped) Read(b []byte) (int, error) {
	n, err := u.r.Read(b)
	if err != nil && err != io.EOF {
		err = explain(err)
	}
	return n, err
}

func explain(err error) error {
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return errors.New("the gzip file is cut short")
	}
	return fmt.Errorf("can't unpack the gzip file: %w", err)
}
