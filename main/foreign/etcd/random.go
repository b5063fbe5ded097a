package etcd

import (
	"crypto/rand"
	"io"
	"sync"
	"sync/atomic"
)

// The library draws its election timeouts from crypto/rand. So that a run can be repeated, init
// replaces crypto/rand.Reader for the whole process. While a node takes a step, the new reader
// returns the random numbers of that node's machine. Steps take no time, so it does not matter
// that other nodes, also those of other runs, wait meanwhile.
var drawing struct {
	sync.Mutex // held during a step
	by         atomic.Pointer[Raft]
}

type reader struct{ real io.Reader }

func init() { rand.Reader = reader{rand.Reader} }

func (r reader) Read(b []byte) (int, error) {
	node := drawing.by.Load()
	if node == nil {
		return r.real.Read(b)
	}
	for i := range b {
		b[i] = byte(node.rand.Uint32())
	}
	return len(b), nil
}

// draw performs a step of the library.
func (r *Raft) draw(step func()) {
	drawing.Lock()
	defer drawing.Unlock()
	drawing.by.Store(r)
	defer drawing.by.Store(nil)
	step()
}
