// Package timers is a queue of timers for an event loop. A node may have thousands of peers. It
// keeps one timer for each, and so looks only at the peers for which something is due.
//
// The package reads no clock and starts no goroutine. Timers with the same deadline fire in the
// order of their creation, so that a simulated run can be repeated.
package timers

import (
	"cmp"
	"time"

	"github.com/tidwall/btree"

	"6.824/labrpc/loop"
)

// Queue holds timers, each with a value of type T. Use [NewQueue]. A Queue is for one goroutine.
type Queue[T any] struct {
	running tree // the earliest deadline first
	created int
}

// Timer is a deadline in a [Queue].
type Timer[T any] struct {
	queue *Queue[T]
	timer
}

type timer struct {
	value    any
	number   int           // counts the timers in the order of their creation
	deadline time.Duration // loop.Never while the timer is stopped
}

// tree is a B-tree. With the generic type itself, each importer would compile its code again.
type tree interface {
	Set(*timer) (*timer, bool)
	Delete(*timer) (*timer, bool)
	Min() (*timer, bool)
	PopMin() (*timer, bool)
}

//go:noinline
func newTree() tree {
	earlier := func(a, b *timer) bool {
		return cmp.Or(cmp.Compare(a.deadline, b.deadline), cmp.Compare(a.number, b.number)) < 0
	}
	return btree.NewBTreeGOptions(earlier, btree.Options{NoLocks: true})
}

// NewQueue returns an empty queue.
func NewQueue[T any]() *Queue[T] { return &Queue[T]{running: newTree()} }

// NewTimer returns a stopped timer.
func (q *Queue[T]) NewTimer(value T) *Timer[T] {
	q.created++
	return &Timer[T]{q, timer{value: value, number: q.created, deadline: loop.Never}}
}

// FireBy makes the timer fire at the given time, unless it is set to fire earlier.
func (t *Timer[T]) FireBy(at time.Duration) {
	if at < t.deadline {
		t.queue.running.Delete(&t.timer)
		t.deadline = at
		t.queue.running.Set(&t.timer)
	}
}

// Next returns the earliest deadline, or [loop.Never] if all timers are stopped.
func (q *Queue[T]) Next() time.Duration {
	if t, ok := q.running.Min(); ok {
		return t.deadline
	}
	return loop.Never
}

// Fire stops each timer that is due, and calls f with its value. f may set timers, and those that
// are due fire before Fire returns.
func (q *Queue[T]) Fire(now time.Duration, f func(T)) {
	for q.Next() <= now {
		t, _ := q.running.PopMin()
		t.deadline = loop.Never
		f(t.value.(T))
	}
}
