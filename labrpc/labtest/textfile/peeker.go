package textfile

import (
	"bufio"
	"bytes"
	"io"
)

// A peeker is a buffered reader that can look ahead without losing a read error. A plain
// [bufio.Reader] reports each error only once, so Read would miss an error that Peek has returned.
type peeker struct{ *bufio.Reader }

// peek returns up to n bytes without consuming them. If reading fails, peek replaces p.Reader with
// a reader that yields the same bytes and then the error.
func (p *peeker) peek(n int) []byte {
	data, err := p.Peek(n)
	if err != nil {
		p.Reader = bufio.NewReader(io.MultiReader(bytes.NewReader(data), errorReader{err: err}))
	}
	return data
}

// An errorReader is a reader that always fails with err.
type errorReader struct{ err error }

func (r errorReader) Read([]byte) (int, error) { return 0, r.err }
