package mr

import (
	"bufio"
	"fmt"
	"io"
	"iter"
	"math"
	"strings"
	"sync"

	"6.824/mr/store"
)

// input yields the records that Map is called with. An error ends it.
type input = iter.Seq2[string, error]

// batchSize is roughly how many bytes of a stream make a record, if the app accepts pieces.
const batchSize = 64 << 10

// maxRecord bounds a record of a stream, whose size is not known in advance.
var maxRecord = sync.OnceValue(func() int64 {
	if memory := MemoryLimit(); memory < math.MaxInt64 {
		return memory / 3
	}
	return 512 << 20
})

// decode returns the text of a file, or nil if its bytes are mapped as they are.
func (app App) decode(t *Task, file string, r io.Reader) (io.Reader, error) {
	if app.Decode == nil {
		return nil, nil
	}
	return app.Decode(t, file, bufio.NewReader(r))
}

const bom = "\ufeff"

// pieceRecords returns the records of a piece of f. Decoding can't begin in the middle of a file,
// so the first piece of an encoded file has all of its records, and the others have none.
func (app App) pieceRecords(t *Task, p Piece, f store.Source) (input, error) {
	text, err := app.decode(t, p.File, io.NewSectionReader(f, 0, f.Size()))
	if text != nil && !p.whole() {
		t.Count(decodedPrefix+p.File, 1)
	}
	switch {
	case err != nil:
		return nil, err
	case text != nil && p.From > 0:
		return func(func(string, error) bool) {}, nil
	case text != nil:
		return app.streamRecords(text), nil
	}
	contents, err := p.read(f)
	return app.records(contents, p.From == 0), err
}

// records returns the records of contents, which may be at the start of their file.
func (app App) records(contents string, atStart bool) input {
	if atStart && app.Decode != nil {
		contents = strings.TrimPrefix(contents, bom)
	}
	return func(yield func(string, error) bool) {
		if !app.Lines {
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

// streamRecords returns the records of a stream: lines, batches of lines, or all of it.
func (app App) streamRecords(r io.Reader) input {
	least := int64(math.MaxInt64)
	if app.Lines {
		least = 1
	} else if app.Pieces {
		least = batchSize
	}
	return func(yield func(string, error) bool) {
		in := bufio.NewReaderSize(r, batchSize)
		for first := true; ; first = false {
			record, err := readLines(in, least)
			if first && app.Decode != nil {
				record = strings.TrimPrefix(record, bom)
			}
			if err == io.EOF || !yield(record, err) || err != nil {
				return
			}
		}
	}
}

// readLines reads whole lines until it has at least so many bytes or r ends. It returns io.EOF if
// there are none.
func readLines(r *bufio.Reader, least int64) (string, error) {
	// One growing buffer would need several times the limit before it reached it.
	var full []string
	var last strings.Builder
	for size := int64(0); ; {
		line, err := r.ReadSlice('\n')
		last.Write(line)
		switch size += int64(len(line)); {
		case size > maxRecord():
			what := "a line"
			if least == math.MaxInt64 {
				what = "the app needs its input in one piece, which"
			}
			return "", fmt.Errorf("%s is longer than the limit of %d MiB (a third of the memory "+
				"limit, such as GOMEMLIMIT, if there is one)", what, maxRecord()>>20)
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
