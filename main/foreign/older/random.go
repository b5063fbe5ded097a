package older

import (
	oldrand "math/rand"
	"sync"
	_ "unsafe" // for go:linkname

	_ "github.com/coreos/etcd/raft"
)

// lockedRand is the type of the library's source of random numbers.
type lockedRand struct {
	_    sync.Mutex
	rand *oldrand.Rand
}

// The library draws its election timeouts from one source, which it seeds with the time. So that a
// run can be repeated, this source returns the numbers of the node that takes a step. Steps take
// no time, so other nodes, also those of other runs, can wait meanwhile.
//
//go:linkname globalRand github.com/coreos/etcd/raft.globalRand
var globalRand *lockedRand

var drawing sync.Mutex

// draw performs a step of the library.
func (r *Raft) draw(step func()) {
	drawing.Lock()
	defer drawing.Unlock()
	globalRand.rand = r.timeouts
	step()
}

// source makes numbers of the node's own source for a rand.Rand of the first version.
type source struct{ *Raft }

func (s source) Int63() int64 { return s.rand.Int64() }
func (source) Seed(int64)     {}
