// Package textfile, for tools, reads line-based files as editors and shells save them: in UTF-8 or
// UTF-16, with or without a byte order mark, with any line ending, and with blank lines. It
// refuses binary and oversized files without reading them whole.
//
// The kit and the commands share it. Every suite compiles it, so it imports only the standard
// library.
package textfile

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
)

// Limits bounds a file, in bytes.
type Limits struct {
	Line int
	File int64 // 0: no limit
}

// Scanner reads the lines of a file.
type Scanner struct {
	lines  *bufio.Scanner
	limits Limits
	size   int64 // of the lines so far
	number int
	ended  bool // the current line has a line ending
	err    error
}

// NewScanner returns a scanner for r. If r is an [os.File] beyond the limit, it is not read.
func NewScanner(r io.Reader, limits Limits) *Scanner {
	s := &Scanner{limits: limits}
	if f, ok := r.(*os.File); ok {
		if info, err := f.Stat(); err == nil {
			s.err = limits.check(info.Size())
			if s.err != nil {
				return s
			}
		}
	}
	in := Decode(r)
	start := peek(&in, sniffSize)
	// Only the first line counts: a power failure may leave zeros at the end of a short log.
	first, _, _ := bytes.Cut(start, []byte("\n"))
	if what := Binary(start); what != "" {
		s.err = errors.New("this is " + what)
	} else if bytes.IndexByte(first, 0) >= 0 {
		s.err = errors.New("this is not text in UTF-8 or UTF-16")
	}
	s.lines = bufio.NewScanner(in)
	s.lines.Buffer(nil, limits.Line+len("\r\n"))
	s.lines.Split(s.split)
	return s
}

func (l Limits) check(size int64) error {
	if l.File > 0 && size > l.File {
		return fmt.Errorf("the file is larger than the limit of %s", sizeText(l.File))
	}
	return nil
}

func sizeText(n int64) string {
	if n%(1<<20) == 0 {
		return fmt.Sprintf("%d MiB", n>>20)
	}
	return fmt.Sprintf("%d bytes", n)
}

// split is a [bufio.SplitFunc] for lines that end with LF, CRLF or CR.
func (s *Scanner) split(data []byte, atEOF bool) (advance int, line []byte, err error) {
	line, _, _ = bytes.Cut(data, []byte("\n"))
	line, _, _ = bytes.Cut(line, []byte("\r"))
	rest := data[len(line):]
	switch {
	case len(line) > s.limits.Line:
		return 0, nil, fmt.Errorf("line %d: longer than the limit of %s", s.number+1,
			sizeText(int64(s.limits.Line)))
	case len(data) == 0, !atEOF && (len(rest) == 0 || string(rest) == "\r"):
		return 0, nil, nil
	}
	advance = len(line) + min(len(rest), 1)
	s.ended = len(rest) > 0
	if bytes.HasPrefix(rest, []byte("\r\n")) {
		advance++
	}
	s.size += int64(advance)
	// Concatenated files have byte order marks in the middle.
	return advance, bytes.TrimPrefix(line, []byte(bom)), s.limits.check(s.size)
}

// next advances to the next line, blank or not.
func (s *Scanner) next() bool {
	if s.err != nil {
		return false
	}
	if !s.lines.Scan() {
		s.err = s.lines.Err()
		return false
	}
	s.number++
	return true
}

// Scan advances to the next line that is not blank, and reports whether there is one.
func (s *Scanner) Scan() bool {
	for s.next() {
		if len(s.Bytes()) > 0 {
			return true
		}
	}
	return false
}

// ScanRecord is Scan for a log of JSON lines. It skips a last line that a killed writer left
// incomplete, but not one that only lacks its line ending.
func (s *Scanner) ScanRecord() bool {
	for s.Scan() {
		if s.ended || json.Valid(s.Bytes()) {
			return true
		}
	}
	return false
}

// Bytes returns the current line without white space around it. The next scan overwrites it.
func (s *Scanner) Bytes() []byte { return bytes.TrimSpace(s.lines.Bytes()) }

// Line returns the number of the current line, from 1. Blank lines count.
func (s *Scanner) Line() int { return s.number }

// Err returns the error that ended the scan, or nil at the end of the file.
func (s *Scanner) Err() error { return s.err }

// maxWhole bounds a file for ReadFile.
const maxWhole = 16 << 20

// ReadFile returns a file of up to 16 MiB as UTF-8, with LF after each line. It keeps blank lines
// and indentation. Its errors name the file.
func ReadFile(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	var text []byte
	s := NewScanner(f, Limits{Line: maxWhole, File: maxWhole})
	for s.next() {
		text = append(append(text, s.lines.Bytes()...), '\n')
	}
	if s.err != nil {
		return nil, fmt.Errorf("%s: %w", path, s.err)
	}
	return text, nil
}
