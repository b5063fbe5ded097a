// Package goroutine identifies the calling goroutine and the group that it belongs to. The
// simulator needs this to attribute calls to a simulated process, because code written for the
// course does not pass a context or any other handle.
package goroutine

import (
	"context"
	"runtime/pprof"
	"sync"
	"unsafe"
)

// A Group is a set of goroutines that share an associated value. A goroutine joins a group by
// calling Enter, and any goroutine that a member starts is a member too. Groups are implemented
// with profiler labels, because a new goroutine inherits its parent's labels. The labels also
// appear in tracebacks.
type Group struct {
	labels context.Context // carries the group's profiler labels
	key    unsafe.Pointer  // address of the runtime's label set, which identifies the group
}

// groupValues maps the key of a group to the group's value. Close removes the entry.
var groupValues sync.Map

// NewGroup creates a group with the associated value, and moves the calling goroutine into it.
// labels alternates between keys and values, as for [pprof.Labels].
func NewGroup(value any, labels ...string) Group {
	g := Group{labels: pprof.WithLabels(context.Background(), pprof.Labels(labels...))}
	g.Enter()
	g.key = currentLabels()
	groupValues.Store(g.key, value)
	return g
}

// Enter moves the calling goroutine into the group.
func (g Group) Enter() { pprof.SetGoroutineLabels(g.labels) }

// Close releases the group's value. Afterwards, [Value] returns nil in the group's goroutines.
func (g Group) Close() { groupValues.Delete(g.key) }

// Value returns the value of the calling goroutine's group, or nil.
func Value() any {
	v, _ := groupValues.Load(currentLabels())
	return v
}

// currentLabels returns the address of the calling goroutine's label set. The runtime has promised
// to keep this function available to linkname: see go.dev/issue/67401.
//
//go:linkname currentLabels runtime/pprof.runtime_getProfLabel
func currentLabels() unsafe.Pointer
