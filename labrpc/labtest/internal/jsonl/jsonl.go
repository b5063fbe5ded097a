// Package jsonl reads and writes JSON lines for files that people edit by hand, such as fault
// schedules. Such a file has one JSON object per line, and may have blank lines and # comments.
package jsonl

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"6.824/labrpc/labtest/textfile"
)

// MaxLine is the maximum length of a line, in bytes.
const MaxLine = 1 << 20

// maxFile is the maximum size of a file, in bytes.
const maxFile = 256 << 20

// A LineFunc processes one line. Line numbers start at 1.
type LineFunc func(lineNumber int, line []byte) error

// Each calls onLine for every line of r that is neither blank nor a comment. It stops at the first
// error, and returns that error with the line number and without the names of Go types. stopLine
// is the number of the line at which reading stopped. If there was no error, stopLine is one past
// the last line.
func Each(r io.Reader, onLine LineFunc) (stopLine int, err error) {
	return EachWithComments(r, func([]byte) {}, onLine)
}

// EachWithComments is like [Each], but also calls onComment for every line that begins with #.
func EachWithComments(r io.Reader, onComment func(line []byte),
	onLine LineFunc) (stopLine int, err error) {
	return scan(r, onComment, func(lineNumber int, line []byte) error {
		// Check the syntax first, since that gives the clearest error for a line that is not JSON.
		if err := json.Unmarshal(line, new(any)); err != nil {
			return err
		}
		return onLine(lineNumber, line)
	})
}

// EachLine is like [Each], but the lines need not be JSON.
func EachLine(r io.Reader, onLine LineFunc) error {
	_, err := scan(r, func([]byte) {}, onLine)
	return err
}

// scan implements [EachWithComments], without its check of the syntax.
func scan(r io.Reader, onComment func(line []byte), onLine LineFunc) (stopLine int, err error) {
	scanner := textfile.NewScanner(r, textfile.Limits{Line: MaxLine, File: maxFile})
	for scanner.Scan() {
		lineNumber := scanner.Line()
		line := scanner.Bytes()
		if line[0] == '#' {
			onComment(line)
			continue
		}
		if err := onLine(lineNumber, line); err != nil {
			return lineNumber, lineError(lineNumber, err)
		}
	}
	return scanner.Line() + 1, scanner.Err()
}

// lineError rewords err and prefixes it with the line number.
func lineError(lineNumber int, err error) error {
	return fmt.Errorf("line %d: %w", lineNumber, rewordError(err))
}

// rewordError rewrites an error of encoding/json so that it does not mention Go types.
func rewordError(err error) error {
	if typeErr, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		subject := typeErr.Field
		if subject == "" { // The line as a whole has the wrong type.
			subject = "a fault"
		}
		article := "a"
		if typeErr.Value == "array" || typeErr.Value == "object" {
			article = "an"
		}
		return fmt.Errorf("%s can't be %s %s", subject, article, typeErr.Value)
	}
	if _, ok := errors.AsType[*json.SyntaxError](err); ok {
		return fmt.Errorf("not JSON: %w", err)
	}
	if text, ok := strings.CutPrefix(err.Error(), "json: "); ok {
		return errors.New(text)
	}
	return err
}

// Marshal is like [json.Marshal], but leaves <, > and & unescaped for human readers.
func Marshal(v any) (json.RawMessage, error) {
	var buf bytes.Buffer
	encoder := json.NewEncoder(&buf)
	encoder.SetEscapeHTML(false)
	err := encoder.Encode(v)
	return bytes.TrimSpace(buf.Bytes()), err
}
