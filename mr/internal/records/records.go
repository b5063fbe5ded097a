// Package records reads the input of a map task and divides it into records, the units that Map is
// called with. It has the place of the paper's input readers (§4.4).
//
// Plain input is read into memory by [ReadAll] or [ReadRange], and divided by [Format.OfString].
// Input of unknown size, such as unpacked text, is divided as it is read, by [Format.OfStream].
package records

import (
	"bufio"
	"fmt"
	"io"
	"iter"
	"math"
	"strings"
	"sync"

	"6.824/mr/internal/memlimit"
)

// Seq yields records. It ends after the first error.
type Seq = iter.Seq2[string, error]

// None yields no record.
func None(func(string, error) bool) {}

// A Format says what a record is. With the zero Format, the whole input is one record.
type Format struct {
	Lines   bool // each line is a record
	Batches bool // unless Lines is set, a record of a stream is a batch of whole lines
	TrimBOM bool // a byte order mark at the start of the input is dropped
}

// BOM is the byte order mark.
const BOM = "\ufeff"

// batchSize is roughly how many bytes make a batch of lines.
const batchSize = 64 << 10

// OfString returns the records of contents.
func (f Format) OfString(contents string) Seq {
	if f.TrimBOM {
		contents = strings.TrimPrefix(contents, BOM)
	}
	return func(yield func(string, error) bool) {
		if !f.Lines {
			yield(contents, nil)
			return
		}
		for line := range strings.Lines(contents) {
			if !yield(line, nil) {
				return
			}
		}
	}
}

// OfStream returns the records of a stream. A record that is too large for the memory is an error.
func (f Format) OfStream(r io.Reader) Seq {
	least := int64(math.MaxInt64)
	if f.Lines {
		least = 1
	} else if f.Batches {
		least = batchSize
	}
	return func(yield func(string, error) bool) {
		in := bufio.NewReaderSize(r, batchSize)
		for first := true; ; first = false {
			record, err := readLines(in, least)
			if err == io.EOF {
				return
			}
			if first && f.TrimBOM {
				record = strings.TrimPrefix(record, BOM)
			}
			if more := yield(record, err); !more || err != nil {
				return
			}
		}
	}
}

// ReadLine reads a line with its newline, if it has one. It returns io.EOF if no line is left, and
// an error if the line is too large for the memory.
func ReadLine(r *bufio.Reader) (string, error) { return readLines(r, 1) }

// maxRecord bounds a record of a stream, whose size is not known in advance.
var maxRecord = sync.OnceValue(func() int64 {
	if memory := memlimit.Bytes(); memory < math.MaxInt64 {
		return memory / 3
	}
	return 512 << 20
})

// readLines reads whole lines until it has least bytes or more, or r ends. It returns io.EOF if no
// line is left.
func readLines(r *bufio.Reader, least int64) (string, error) {
	// The lines are collected in chunks. A single buffer is copied each time it grows, and would
	// take several times maxRecord of memory before a record turned out to be too long.
	var full []string
	var last strings.Builder
	for size := int64(0); ; {
		line, err := r.ReadSlice('\n')
		last.Write(line)
		size += int64(len(line))
		switch {
		case size > maxRecord():
			what := "a line"
			if least == math.MaxInt64 {
				what = "the app needs its input in one piece, which"
			}
			return "", fmt.Errorf("%s is longer than the limit of %d MiB (a third of the memory "+
				"limit, such as GOMEMLIMIT, if there is one): %w", what, maxRecord()>>20,
				memlimit.ErrTooLarge)
		case err == nil && size >= least, err == io.EOF && size > 0:
			return strings.Join(append(full, last.String()), ""), nil
		case err != nil && err != bufio.ErrBufferFull:
			return "", err
		case last.Len() >= batchSize:
			full = append(full, last.String())
			last.Reset()
			last.Grow(batchSize + batchSize/8)
		}
	}
}
