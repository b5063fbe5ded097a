// Package goroutine tells the simulator who is calling. Code written for the course passes no
// handle around, so the goroutine itself is all there is to go by.
package goroutine

import (
	"context"
	"runtime/pprof"
	"sync"
	"unsafe"
)

// A Group is the goroutines that have entered it and all that they start. It is identified by its
// profiler labels, which goroutines inherit and tracebacks show.
type Group struct {
	labels context.Context
	key    unsafe.Pointer
}

var values sync.Map // of open groups, by key

// NewGroup moves the calling goroutine into a new group. labels are pairs of key and value.
func NewGroup(value any, labels ...string) Group {
	g := Group{labels: pprof.WithLabels(context.Background(), pprof.Labels(labels...))}
	g.Enter()
	g.key = currentLabels()
	values.Store(g.key, value)
	return g
}

// Enter moves the calling goroutine into the group.
func (g Group) Enter() { pprof.SetGoroutineLabels(g.labels) }

// Close forgets the group's value.
func (g Group) Close() { values.Delete(g.key) }

// Value returns the value of the calling goroutine's group, or nil.
func Value() any {
	v, _ := values.Load(currentLabels())
	return v
}

// The runtime keeps this function for outside users: see go.dev/issue/67401.
//
//go:linkname currentLabels runtime/pprof.runtime_getProfLabel
func currentLabels() unsafe.Pointer
