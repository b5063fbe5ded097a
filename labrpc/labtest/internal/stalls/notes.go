package stalls

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"6.824/labrpc/labtest/trace"
)

// A Note is a line that a report may have to quote: the first line of an RPC handler, an
// assignment to a field, or a call that saves state. Place.What is the name of the handler, the
// field or the function that is called.
type Note struct {
	Place
	Func    string
	Handler bool
}

// Notes records when the goroutines of one process last passed each [Note].
type Notes struct {
	Now func() time.Duration

	mu     sync.Mutex
	passes int
	last   map[*Note]pass
}

type pass struct {
	*Note
	number int
	at     time.Duration
}

// Pass records that a goroutine is at a note.
func (n *Notes) Pass(note *Note) {
	now := n.Now()
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.last == nil {
		n.last = map[*Note]pass{}
	}
	n.passes++
	n.last[note] = pass{note, n.passes, now}
}

// Quote returns the first line of a handler, and for each filter the lines that were passed last
// among those whose name it accepts, in the order in which they were passed.
func (n *Notes) Quote(handler string, filters ...func(name string) bool) string {
	n.mu.Lock()
	defer n.mu.Unlock()
	var lines []string
	for _, p := range n.latest(func(x *Note) bool { return x.Handler && x.What == handler }) {
		lines = append(lines, fmt.Sprintf("%s:%d  %s", p.File, p.Line, p.Code))
	}
	var changes []pass
	for _, accept := range filters {
		changes = append(changes,
			n.latest(func(x *Note) bool { return !x.Handler && accept(x.What) })...)
	}
	slices.SortFunc(changes, func(a, b pass) int { return cmp.Compare(a.number, b.number) })
	for _, p := range changes {
		line := fmt.Sprintf("%s:%d  %s  // in %s", p.File, p.Line, p.Code, p.Func)
		if p.at != n.Now() {
			line += ", at " + trace.Stamp(p.at)
		}
		lines = append(lines, line)
	}
	return strings.Join(slices.Compact(lines), "\n")
}

// latest returns the last note that was passed among those that accept selects, and the one before
// it if that was at the same instant: a change often takes two lines. n.mu is held.
func (n *Notes) latest(accept func(*Note) bool) (all []pass) {
	for note, p := range n.last {
		if accept(note) {
			all = append(all, p)
		}
	}
	slices.SortFunc(all, func(a, b pass) int { return cmp.Compare(b.number, a.number) })
	if len(all) > 1 && all[1].at == all[0].at && !all[1].Handler {
		return all[:2]
	}
	return all[:min(1, len(all))]
}
