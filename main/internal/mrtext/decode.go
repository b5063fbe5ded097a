// Package mrtext lets the MapReduce commands read text in any encoding and script. It is not part
// of mr, so that the suites need not compile its tables.
package mrtext

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"strings"

	"6.824/labrpc/labtest/textfile"
	"6.824/main/internal/charset"
	"6.824/mr"
)

// Decoding returns an app that reads its input as -encoding says, and fails the job at a file that
// is not such text. By default a plugin gets the bytes of its files: it may decode them itself.
func Decoding(app mr.App, name string, plugin bool) (mr.App, error) {
	var encoding charset.Encoding
	switch name = strings.ToLower(name); {
	case name == "raw", name == "" && plugin:
		return app, nil
	case name != "" && name != "auto":
		if err := encoding.Set(name); err != nil {
			return app, fmt.Errorf("-encoding %s: %w, or auto or raw", name, err)
		}
	}
	app.Encoding = encoding.String()
	app.Decode = func(_ *mr.Task, _ string, in *bufio.Reader) (io.Reader, error) {
		return decode(in, encoding)
	}
	mapf := app.Map
	app.Map = func(t *mr.Task, file, contents string) {
		if err := charset.CheckUTF8(contents); err != nil { // decode has seen only the start
			t.Fail(fmt.Errorf("can't read the input %s: %w", cmp.Or(file, "stream"), advise(err)))
		}
		mapf(t, file, contents)
	}
	return app, nil
}

const gzipMagic = "\x1f\x8b\x08"

// decode unpacks and converts a file, as an [mr.App.Decode] does. The encoding is that of a file
// without a byte order mark.
func decode(in *bufio.Reader, encoding charset.Encoding) (io.Reader, error) {
	start, err := peek(in)
	packed := bytes.HasPrefix(start, []byte(gzipMagic))
	if err == nil && packed {
		var z *gzip.Reader
		if z, err = gzip.NewReader(in); err != nil {
			return nil, explain(err)
		}
		in = bufio.NewReader(unzipped{z})
		start, err = peek(in)
	}
	if err != nil {
		return nil, err
	}
	if format := textfile.Binary(start); format != "" {
		return nil, fmt.Errorf("%w, but %s; %s", charset.ErrNotText, format, binaryAdvice)
	}
	encoding = encoding.Of(start)
	if encoding.IsUTF8() && !packed {
		return nil, nil
	}
	return advised{encoding.Reader(in)}, nil
}

func peek(in *bufio.Reader) ([]byte, error) {
	start, err := in.Peek(in.Size())
	if err == io.EOF {
		err = nil
	}
	return start, err
}

const binaryAdvice = "-encoding raw passes any bytes, and mr -textonly leaves out such files"

// advise adds the flags that help to a [charset.ErrNotText].
func advise(err error) error {
	if !errors.Is(err, charset.ErrNotText) {
		return err
	}
	return fmt.Errorf("%w; name its encoding, as in -encoding gbk, windows-1252 or utf-16le, if "+
		"all inputs have it, and otherwise convert the file to UTF-8; %s", err, binaryAdvice)
}

// advised reads decoded text, with errors that name the flags.
type advised struct{ r io.Reader }

func (a advised) Read(b []byte) (int, error) {
	n, err := a.r.Read(b)
	return n, advise(err)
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
