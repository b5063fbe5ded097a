// Package admit decides which operations a server accepts.
//
// A server that accepted every operation would, under overload, work only for callers who have
// given up. So one rule holds for reads and writes: an operation with a deadline joins the queue
// before the machine only if that queue leaves it time. Otherwise it pauses outside, where giving
// up costs nothing, and is refused if no room is made.
//
// This file counts the operations, rule.go has the rule, and pace.go estimates the waits.
package admit

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"6.824/raft"
	"6.824/raft/rsm/internal/deadline"
)

// Control is the admission control of one server. It is safe for concurrent use.
type Control struct {
	limits Limits

	mu     sync.Mutex
	lanes  [2]lane       // by Kind
	jitter time.Duration // of the latest first pause
}

// Limits are the bounds of a server.
type Limits struct {
	Calls int // the operations that are admitted at a time
	// Bytes bounds their size in all, unless there is only one. The calls that pause may take as
	// much again.
	Bytes   int
	Backlog int // the bytes that Raft works on at a time: see raft.Config.MaxBacklogBytes
}

// New returns the control for a server with these limits.
func New(limits Limits) *Control { return &Control{limits: limits} }

// A Kind of operations is measured by itself. Reads and writes share the machine, but may differ in
// their cost, and a slow disk holds up only the writes.
type Kind int

// The kinds of operations.
const (
	Write Kind = iota
	Read
)

// A lane has the operations of one kind.
type lane struct {
	admitted, pausing queue
	refusesUntil      time.Time // a recent refusal concerns the deadlines before this time
	pace              pace
}

// A Ticket stands for one operation. Its zero value is ready for [Control.Admit].
type Ticket struct {
	lane     *lane // nil until it is admitted
	left     bool
	size     int       // in bytes
	deadline time.Time // zero if there is none
	began    time.Time // when it was admitted
	place    int       // the length of its lane then, itself included
}

// Expired reports whether the caller of an admitted operation has stopped waiting.
func (t *Ticket) Expired(now time.Time) bool {
	return !t.deadline.IsZero() && now.After(t.deadline)
}

// ErrEnded means that an operation has ended before it was admitted.
var ErrEnded = errors.New("the operation has ended")

// errLate means that an operation would probably be answered too late.
var errLate = errors.New("late")

// Admit admits an operation of size bytes, which then counts until [Control.Leave]. Under overload
// it pauses first, but only until ended is closed. The error is ErrEnded, or is or wraps
// raft.ErrBusy.
func (c *Control) Admit(
	ctx context.Context, t *Ticket, kind Kind, size int, ended <-chan struct{},
) error {
	t.deadline, _ = deadline.Of(ctx)
	if err := c.try(t, kind, size); err != errLate {
		return err
	}
	return c.tryLater(ctx, t, kind, size, ended)
}

// tryLater pauses and tries again, while the caller's deadline leaves time.
func (c *Control) tryLater(
	ctx context.Context, t *Ticket, kind Kind, size int, ended <-chan struct{},
) error {
	patience := time.Until(t.deadline)
	first, fits := c.beginPausing(kind, size)
	defer c.endPausing(kind, size)
	if !fits {
		return raft.ErrBusy
	}
	for pause := range pauses(first, t.deadline) {
		select {
		case <-time.After(pause):
		case <-ended:
			return ErrEnded
		case <-ctx.Done():
			return fmt.Errorf("%w: %w", raft.ErrBusy, ctx.Err())
		}
		if err := c.try(t, kind, size); err != errLate {
			return err
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.lanes[kind].refused(patience)
	return raft.ErrBusy
}

// try admits an operation if there is room and time for it now.
func (c *Control) try(t *Ticket, kind Kind, size int) error {
	now, l := time.Now(), &c.lanes[kind]
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case t.left:
		return ErrEnded
	case c.lanes[Write].admitted.calls+c.lanes[Read].admitted.calls >= c.limits.Calls:
		return raft.ErrBusy
	case l.admitted.bytes > 0 && l.admitted.bytes+size > c.limits.Bytes:
		return raft.ErrBusy
	case !t.deadline.IsZero() && c.tooSlow(kind, size, now, t.deadline):
		return errLate
	}
	l.admitted.add(1, size)
	t.lane, t.size, t.began, t.place = l, size, now, l.admitted.calls
	if t.place == 1 {
		l.pace.since, l.pace.latest = now, 0
	}
	return nil
}

// callSize approximates the memory of a goroutine that pauses.
const callSize = 4 << 10

// beginPausing counts a call that pauses. It returns its first pause, and whether there is memory
// for it.
func (c *Control) beginPausing(kind Kind, size int) (first time.Duration, fits bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.lanes[kind].pausing.add(1, callSize+size)
	// Steps of the golden ratio spread the calls of one instant evenly over a millisecond.
	c.jitter = (c.jitter + 618_033) % time.Millisecond
	bytes := c.lanes[Write].pausing.bytes + c.lanes[Read].pausing.bytes
	return time.Millisecond + c.jitter, bytes <= c.limits.Bytes
}

func (c *Control) endPausing(kind Kind, size int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.lanes[kind].pausing.add(-1, callSize+size)
}

// Leave ends an operation, with its result or without. It may be called at any time, and more than
// once: an operation that has left is not admitted any more.
func (c *Control) Leave(t *Ticket, answered bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if t.lane != nil && !t.left {
		t.lane.admitted.add(-1, t.size)
		if answered {
			t.lane.pace.answered(t.began, t.size, t.place)
		}
	}
	t.left = true
}

// Worked records how long the machine has needed for an operation.
func (c *Control) Worked(kind Kind, took time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.lanes[kind].pace.worked(took)
}

// Idle reports whether no call and no byte is counted.
func (c *Control) Idle() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, l := range c.lanes {
		if l.admitted != (queue{}) || l.pausing != (queue{}) {
			return false
		}
	}
	return true
}
