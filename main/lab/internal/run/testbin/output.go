package testbin

import (
	"bytes"
	"fmt"
	"slices"
	"sync"
)

// The numbers of bytes that an [outputBuffer] keeps from each end of the output.
const (
	headSize = 64 << 10
	tailSize = 64 << 10
)

// An outputBuffer keeps the beginning and the end of a process's output. Both matter: a panic
// prints its reason first, and a test prints its result last. It is safe for concurrent use.
type outputBuffer struct {
	mu      sync.Mutex
	head    []byte
	tail    []byte
	dropped int // number of bytes between head and tail
}

// Write implements [io.Writer]. It never fails.
func (b *outputBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	toHead := min(len(p), headSize-len(b.head))
	b.head = append(b.head, p[:toHead]...)
	b.tail = append(b.tail, p[toHead:]...)

	// Trimming copies the tail, so doing it rarely keeps the total cost linear.
	if len(b.tail) > 2*tailSize {
		b.trimTail()
	}
	return len(p), nil
}

// trimTail shortens the tail to its last tailSize bytes. The caller holds b.mu.
func (b *outputBuffer) trimTail() {
	if excess := len(b.tail) - tailSize; excess > 0 {
		b.dropped += excess
		b.tail = slices.Delete(b.tail, 0, excess)
	}
}

// String returns the output, with a note in place of any omitted bytes.
func (b *outputBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.trimTail()
	if b.dropped == 0 {
		return string(b.head) + string(b.tail)
	}
	return fmt.Sprintf("%s\n… %d bytes omitted …\n%s", b.head, b.dropped, b.tail)
}

const maxPrefixSize = 8 << 20

// A prefixBuffer is a buffer whose Write method discards all but the first maxPrefixSize bytes.
// It does not embed its buffer, since [io.Copy] would then bypass Write through ReadFrom.
type prefixBuffer struct{ kept bytes.Buffer }

func (b *prefixBuffer) String() string { return b.kept.String() }

// Write implements [io.Writer]. It never fails.
func (b *prefixBuffer) Write(p []byte) (int, error) {
	room := max(0, maxPrefixSize-b.kept.Len())
	b.kept.Write(p[:min(len(p), room)])
	return len(p), nil
}
