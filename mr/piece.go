package mr

import (
	"bytes"
	"fmt"
	"io"
	"unsafe"

	"6.824/mr/store"
)

// Piece is a part of an input file: the lines that begin in the range [From, To) of its bytes. It
// is the whole file if both are 0.
type Piece struct {
	File string `json:"file"`
	From int64  `json:"from,omitempty"`
	To   int64  `json:"to,omitempty"`
}

func (p Piece) whole() bool { return p.From == 0 && p.To == 0 }

func (p Piece) String() string {
	if p.whole() {
		return p.File
	}
	return fmt.Sprintf("%s, bytes %d to %d", p.File, p.From, p.To)
}

// read reads the piece from its file.
func (p Piece) read(f store.Source) (string, error) {
	from, to := int64(0), f.Size()
	if !p.whole() {
		next, err := min(p.To, to), error(nil)
		if from, err = lineAt(f, p.From, next); err != nil || from >= next {
			return "", err // or no line begins in the piece
		}
		if to, err = lineAt(f, next, to); err != nil {
			return "", err
		}
	}
	if err := checkFits(to - from); err != nil {
		return "", err
	}
	b := make([]byte, max(0, to-from))
	if n, err := f.ReadAt(b, from); n < len(b) {
		return "", err
	}
	return unsafe.String(unsafe.SliceData(b), len(b)), nil // b is never written again
}

// lineAt returns the offset of the first line that begins at or after at, but before end; or end
// if there is none.
func lineAt(f io.ReaderAt, at, end int64) (int64, error) {
	if at == 0 {
		return 0, nil
	}
	size := int64(4 << 10) // more for a long line
	for at--; at < end; {  // the newline just before at counts
		b := make([]byte, min(size, end-at))
		if n, err := f.ReadAt(b, at); n < len(b) {
			return 0, err
		}
		if i := bytes.IndexByte(b, '\n'); i >= 0 {
			return min(at+int64(i)+1, end), nil
		}
		at += int64(len(b))
		size = min(4*size, 1<<20)
	}
	return end, nil
}
