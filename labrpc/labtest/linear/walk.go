package linear

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"

	"github.com/anishathalye/porcupine"
)

// This file is the depth-first search of Wing and Gong, with Lowe's table of visited positions. It
// takes the same steps as porcupine's search, and a test compares the two. But porcupine stores one
// bit per operation for each position, so its time and memory are quadratic in the length of a
// history. Here a position has a fixed size.

// A fingerprint identifies a set of operations: it is the XOR of 128 random bits per operation. Two
// sets collide with a probability of 2⁻¹²⁸. That could hide a legal order, but never make one up.
type fingerprint [2]uint64

// toggle adds the operations of g to f, or removes them.
func (f fingerprint) toggle(g fingerprint) fingerprint {
	return fingerprint{f[0] ^ g[0], f[1] ^ g[1]}
}

// An event is the call or the return of an operation, in a list that is sorted by time.
type event struct {
	time           int64
	previous, next *event

	// These fields are set only in a call.
	op          *porcupine.Operation
	fingerprint fingerprint
	returns     *event
}

// unlink removes e from its list. relink undoes the latest unlink that is still in effect.
func (e *event) unlink() { e.previous.next, e.next.previous = e.next, e.previous }
func (e *event) relink() { e.previous.next, e.next.previous = e, e }

// listEvents returns the head of a circular list with the events of ops. Calls come before the
// returns of the same time, so such operations are concurrent.
func listEvents(ops []porcupine.Operation) *event {
	random := rand.NewPCG(1, 1)
	events := make([]*event, 0, 2*len(ops))
	for i, op := range ops {
		call := &event{time: op.Call, op: &ops[i], returns: &event{time: op.Return},
			fingerprint: fingerprint{random.Uint64(), random.Uint64()}}
		events = append(events, call, call.returns)
	}
	rank := func(e *event) int {
		if e.op != nil {
			return 0
		}
		return 1
	}
	slices.SortFunc(events, func(a, b *event) int {
		return cmp.Or(cmp.Compare(a.time, b.time), rank(a)-rank(b))
	})

	head := &event{}
	head.previous, head.next = head, head
	for _, e := range events {
		e.previous, e.next = head.previous, head
		e.relink()
	}
	return head
}

// A path is a legal order of some operations. It is a linked list that starts at the last one.
type path struct {
	call     *event // call of the last operation
	state    any    // model state after the last operation
	length   int    // number of operations
	previous *path  // the path without its last operation; nil if the walk can't go back
	deepest  *path  // the first of the longest dead ends that begin with this path
}

// operations returns the operations of p in order.
func (p *path) operations() []porcupine.Operation {
	ops := make([]porcupine.Operation, p.length)
	for ; p.length > 0; p = p.previous {
		ops[p.length-1] = *p.call.op
	}
	return ops
}

// longer returns the longer path, and a if both are equally long. a may be nil.
func longer(a, b *path) *path {
	if a == nil || b.length > a.length {
		return b
	}
	return a
}

// A position stands for all paths that have the same operations, and states with the same hash.
// Those whose states are equal can be continued in the same ways, so the walk tries only one.
type position struct {
	placed    fingerprint
	stateHash uint64
}

// A walk is a search for a linearization of one partition.
type walk struct {
	model    porcupine.Model
	path     *path              // the operations that have been placed
	placed   fingerprint        // the same operations, as a set
	unplaced *event             // head of the list with the events of all other operations
	next     *event             // the event of that list to look at next
	visited  map[position][]any // the states with which each position has been reached
	longest  map[*event]*path   // by call: the longest dead end that has it; nil if not wanted
}

func newWalk(model porcupine.Model, ops []porcupine.Operation) *walk {
	head := listEvents(ops)
	return &walk{model: model, path: &path{state: model.Init()}, unplaced: head, next: head.next,
		visited: map[position][]any{}}
}

// extendTo searches until the path has the given length. The result is Illegal if there is no such
// path, and Unknown if ctx ends first.
func (w *walk) extendTo(ctx context.Context, length int) porcupine.CheckResult {
	for ctx.Err() == nil {
		// Only an operation that was called before the first unplaced return can come next.
		isCall := w.next.op != nil
		switch {
		case w.path.length == length:
			return porcupine.Ok
		case isCall:
			w.tryNext(ctx)
		case w.path.previous != nil:
			w.backtrack()
		default:
			return porcupine.Illegal
		}
	}
	return porcupine.Unknown
}

// tryNext appends the operation of the next call to the path, if the model accepts it and it leads
// somewhere new. Otherwise it skips that call.
func (w *walk) tryNext(ctx context.Context) {
	call := w.next
	w.next = call.next
	legal, state := w.model.StepContext(ctx, w.path.state, call.op.Input, call.op.Output)
	if !legal || ctx.Err() != nil {
		return
	}
	to := position{placed: w.placed.toggle(call.fingerprint), stateHash: w.model.Hash(state)}
	states := w.visited[to]
	if slices.ContainsFunc(states, func(old any) bool { return w.model.Equal(state, old) }) {
		return
	}
	w.visited[to] = append(states, state)

	w.path = &path{call: call, state: state, length: w.path.length + 1, previous: w.path}
	w.placed = to.placed
	call.unlink()
	call.returns.unlink()
	w.next = w.unplaced.next
}

// backtrack removes the last operation from the path, and goes on after its call.
func (w *walk) backtrack() {
	left, call := w.path, w.path.call
	w.path = left.previous
	w.placed = w.placed.toggle(call.fingerprint)
	call.returns.relink()
	call.relink()
	w.next = call.next

	if w.longest != nil {
		deadEnd := cmp.Or(left.deepest, left)
		w.longest[call] = longer(w.longest[call], deadEnd)
		w.path.deepest = longer(w.path.deepest, deadEnd)
	}
}
