// Package jsonl reads files that people write by hand: JSON objects, one per line, with comments.
package jsonl

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"6.824/labrpc/labtest/textfile"
)

// MaxLine bounds a line, in bytes.
const MaxLine = 1 << 20

const maxFile = 256 << 20

// Each calls f with every line of r and its number, from 1. It skips empty lines and lines that
// begin with #. It stops at the first error, which names the line in words for the file's author.
// It returns the number of lines plus one.
func Each(r io.Reader, f func(n int, line []byte) error) (next int, err error) {
	return EachWithComments(r, func([]byte) {}, f)
}

// EachWithComments is [Each], and also calls comment with every line that begins with #.
func EachWithComments(r io.Reader, comment func(line []byte),
	f func(n int, line []byte) error) (next int, err error) {
	lines := textfile.NewScanner(r, textfile.Limits{Line: MaxLine, File: maxFile})
	for lines.Scan() {
		n := lines.Line()
		line := lines.Bytes()
		if line[0] == '#' {
			comment(line)
			continue
		}
		err := json.Unmarshal(line, new(any)) // whose error is the clearest if this is not JSON
		if err == nil {
			err = f(n, line)
		}
		if err != nil {
			return n, fmt.Errorf("line %d: %w", n, explain(err))
		}
	}
	return lines.Line() + 1, lines.Err()
}

// explain rewrites an error of encoding/json, which speaks of Go types.
func explain(err error) error {
	var kind *json.UnmarshalTypeError
	if errors.As(err, &kind) {
		return fmt.Errorf("%s can't be a %s", cmp.Or(kind.Field, "a fault"), kind.Value)
	}
	var syntax *json.SyntaxError
	if errors.As(err, &syntax) {
		return fmt.Errorf("not JSON: %w", err)
	}
	if text, ok := strings.CutPrefix(err.Error(), "json: "); ok {
		return errors.New(text)
	}
	return err
}

// Marshal returns v as JSON that a person can read: with < and > as they are.
func Marshal(v any) (json.RawMessage, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	err := e.Encode(v)
	return bytes.TrimSpace(b.Bytes()), err
}
