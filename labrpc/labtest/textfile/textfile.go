// Package textfile reads line-based files as editors and shells save them: in UTF-8, or in UTF-16
// with a byte order mark, with any line ending, and with blank lines. It rejects other encodings,
// and binary and oversized files without reading them in full. This package is not a stable API.
//
// Every test suite depends on this package, so it imports only the standard library.
package textfile

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"unicode/utf8"
)

const mebibyte = 1 << 20

// sniffSize is the number of bytes at the start of a file that show whether it is binary.
const sniffSize = 512

var errNotText = errors.New("this is not text in UTF-8, or in UTF-16 with a byte order mark")

// Limits holds the maximum sizes that a [Scanner] accepts.
type Limits struct {
	Line int   // maximum length of a line, in bytes
	File int64 // maximum size of the file, in bytes; 0 means unlimited
}

// checkFileSize returns an error if size exceeds l.File.
func (l Limits) checkFileSize(size int64) error {
	if l.File > 0 && size > l.File {
		return fmt.Errorf("the file is larger than the limit of %s", formatSize(l.File))
	}
	return nil
}

// formatSize formats a number of bytes, as in "16 MiB" or "100 bytes".
func formatSize(size int64) string {
	if size%mebibyte == 0 {
		return fmt.Sprintf("%d MiB", size/mebibyte)
	}
	return fmt.Sprintf("%d bytes", size)
}

// Scanner reads the lines of a text file.
type Scanner struct {
	lines         *bufio.Scanner
	limits        Limits
	bytesRead     int64
	lineNumber    int
	hasLineEnding bool // whether the current line is terminated
	err           error
}

// NewScanner returns a scanner that reads from r. If r is an [os.File] whose size exceeds the
// limit, the scanner fails without reading anything.
func NewScanner(r io.Reader, limits Limits) *Scanner {
	if err := limits.checkFileSize(fileSize(r)); err != nil {
		return &Scanner{err: err}
	}

	in := peeker{Reader: Decode(r)}
	s := &Scanner{limits: limits}
	s.err = checkIsText(in.peek(sniffSize))
	s.lines = bufio.NewScanner(in.Reader)
	s.lines.Buffer(nil, limits.Line+len("\r\n"))
	s.lines.Split(s.split)
	return s
}

// fileSize returns the size of r if r is a file, or 0 if the size is unknown.
func fileSize(r io.Reader) int64 {
	f, ok := r.(*os.File)
	if !ok {
		return 0
	}
	info, err := f.Stat()
	if err != nil {
		return 0
	}
	return info.Size()
}

// checkIsText returns an error if the file whose first bytes are head is binary.
func checkIsText(head []byte) error {
	if description := Binary(head); description != "" {
		return errors.New("this is " + description)
	}
	// Check only the first line, because a power failure may leave zeros at the end of a log.
	firstLine, _, _ := bytes.Cut(head, []byte("\n"))
	if bytes.IndexByte(firstLine, 0) >= 0 {
		return errNotText
	}
	return nil
}

// split is a [bufio.SplitFunc] for lines that end with LF, CRLF or CR. It enforces s.limits.
func (s *Scanner) split(data []byte, atEOF bool) (advance int, line []byte, err error) {
	line, _, _ = bytes.Cut(data, []byte("\n"))
	line, _, _ = bytes.Cut(line, []byte("\r"))
	if len(line) > s.limits.Line {
		return 0, nil, fmt.Errorf("line %d: longer than the limit of %s", s.lineNumber+1,
			formatSize(int64(s.limits.Line)))
	}

	rest := data[len(line):]
	mayContinue := len(rest) == 0 || string(rest) == "\r" // A CR may be the start of a CRLF.
	if len(data) == 0 || (mayContinue && !atEOF) {
		return 0, nil, nil
	}

	s.hasLineEnding = len(rest) > 0
	advance = len(line)
	if bytes.HasPrefix(rest, []byte("\r\n")) {
		advance += len("\r\n")
	} else if s.hasLineEnding {
		advance++
	}
	s.bytesRead += int64(advance)

	// In concatenated files, any line can begin with a byte order mark.
	line = bytes.TrimPrefix(line, []byte(string(byteOrderMark)))
	return advance, line, s.limits.checkFileSize(s.bytesRead)
}

// scanLine advances to the next line, even a blank one, and reports whether there is one.
func (s *Scanner) scanLine() bool {
	if s.err != nil {
		return false
	}
	if !s.lines.Scan() {
		s.err = s.lines.Err()
		return false
	}
	s.lineNumber++
	return true
}

// checkLine reports whether the current line is text, and ends the scan if it is not. A comment is
// exempt: those of a case file have paths, which may be any bytes.
func (s *Scanner) checkLine() bool {
	line := s.Bytes()
	isText := utf8.Valid(line) && bytes.IndexByte(line, 0) < 0
	if !isText && line[0] != '#' {
		s.err = fmt.Errorf("line %d: %w", s.lineNumber, errNotText)
	}
	return s.err == nil
}

// Scan advances to the next line that is not blank, and reports whether there is one.
func (s *Scanner) Scan() bool {
	for s.scanLine() {
		if len(s.Bytes()) > 0 {
			return s.checkLine()
		}
	}
	return false
}

// ScanRecord is like Scan, for a log with one JSON value per line. It skips a last line that has
// no line ending and is not valid JSON. A writer leaves such a line if it is killed in the middle
// of a record.
func (s *Scanner) ScanRecord() bool {
	for s.scanLine() {
		if len(s.Bytes()) > 0 && (s.hasLineEnding || json.Valid(s.Bytes())) {
			return s.checkLine()
		}
	}
	return false
}

// Bytes returns the current line without white space around it. The result is valid only until the
// next scan.
func (s *Scanner) Bytes() []byte { return bytes.TrimSpace(s.lines.Bytes()) }

// Line returns the 1-based number of the current line in the file.
func (s *Scanner) Line() int { return s.lineNumber }

// Err returns the error that ended the scan, or nil at the end of the file.
func (s *Scanner) Err() error { return s.err }

// ReadFile returns the text of a file of up to 16 MiB as UTF-8, with LF after each line. It keeps
// blank lines and indentation. Errors include the path.
func ReadFile(path string) ([]byte, error) {
	const maxSize = 16 * mebibyte
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()

	var text []byte
	s := NewScanner(f, Limits{Line: maxSize, File: maxSize})
	for s.scanLine() && s.checkLine() {
		text = append(text, s.lines.Bytes()...)
		text = append(text, '\n')
	}
	if s.err != nil {
		return nil, fmt.Errorf("%s: %w", path, s.err)
	}
	return text, nil
}
