package rsm

import (
	"context"
	"errors"
	"time"

	"6.824/raft/internal/sizelimit"
	"6.824/raft/rsm/internal/deadline"
)

// This file decides which calls a server accepts, and which get ErrBusy.

// admit registers a waiter for a request, unless the server is overloaded. If the request would be
// answered too late, admit tries again while the caller's deadline leaves time: at the beginning
// of a burst, the server seems slower than it is.
func (s *Server[Op, Result]) admit(ctx context.Context, r Request, size int) (
	w *waiter[Result], retry bool, err error,
) {
	w, retry, err = s.register(ctx, r, size)
	if err != errLate {
		return w, retry, err
	}
	const callSize = 4 << 10 // approximate memory of a goroutine
	fits := s.countPausing(r, 1, callSize+size) <= s.config.MaxInFlightBytes
	defer s.countPausing(r, -1, callSize+size)
	due, _ := deadline.Of(ctx)
	pause := time.Millisecond + time.Duration(s.nonce())%time.Millisecond // not all at once
	for ; fits && 8*pause < time.Until(due); pause *= 2 {
		select {
		case <-time.After(pause):
		case <-s.rf.Done():
		case <-ctx.Done():
			return nil, false, ctx.Err()
		}
		if w, retry, err = s.register(ctx, r, size); err != errLate {
			return w, retry, err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.waiters.overload.refused()
	return nil, false, ErrBusy
}

// countPausing adds n calls of size bytes to those that pause in admit, and returns the bytes of
// all of them. n is negative for calls that go on.
func (s *Server[Op, Result]) countPausing(r Request, n, size int) (bytes int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	ws := &s.waiters
	ws.pausing[r] += n
	if ws.pausing[r] == 0 {
		delete(ws.pausing, r)
	}
	ws.pausingBytes += n * size
	return ws.pausingBytes
}

// register returns the waiter for a request whose command has size bytes. If the request is in
// flight already, the call is a retry: it shares the first attempt's waiter and log entry.
func (s *Server[Op, Result]) register(ctx context.Context, r Request, size int) (
	w *waiter[Result], retry bool, err error,
) {
	w = &waiter[Result]{request: r, size: size, began: time.Now(), done: make(chan struct{})}
	w.deadline, _ = deadline.Of(ctx)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.auditWaiters()
	s.noteInherited()
	if first := s.waiters.byRequest[r]; first != nil {
		if s.retries.Load() >= int64(s.config.MaxInFlight) {
			return nil, false, ErrBusy
		}
		s.retries.Add(1)
		return first, true, nil
	}
	if err := s.checkCalls(); err != nil {
		return nil, false, err
	}
	if err := s.checkQueue(w); err != nil {
		return nil, false, err
	}
	s.waiters.add(w)
	return w, false, nil
}

// checkSize returns an error if a command, whose encoding has size bytes, is too large for the log.
// Only the leader says so, since its limit is the one that counts.
func (s *Server[Op, Result]) checkSize(c command, op *Op, size int) error {
	const tag = 1 // the byte that Raft adds
	withoutNames := func() int { return tag + s.operations.sizeWithoutNames(c, op) }
	tooLarge := sizelimit.Check(s.config.maxCommand(), tag+size, withoutNames)
	if tooLarge == nil {
		return nil
	}
	if s.Err() != nil {
		return ErrStopped
	}
	if _, leads := s.rf.GetState(); !leads {
		return ErrWrongLeader
	}
	return tooLarge
}

// checkQueue returns an error if the waiters leave no room for w, or no time. s.mu is held.
func (s *Server[Op, Result]) checkQueue(w *waiter[Result]) error {
	switch {
	case s.waiters.bytes > 0 && s.waiters.bytes+w.size > s.config.MaxInFlightBytes:
		return ErrBusy
	case s.sheds(w) && s.tooSlowFor(w):
		return errLate
	}
	return nil
}

// checkCalls returns an error if the server can't accept another call. s.mu is held.
func (s *Server[Op, Result]) checkCalls() error {
	switch {
	case s.err != nil:
		return ErrStopped
	case len(s.waiters.byRequest)+s.reading >= s.config.MaxInFlight:
		return ErrBusy
	}
	return nil
}

// fewWaiters is the number of requests that don't count as a queue, however long they take.
const fewWaiters = 4

// errLate means that a request would probably be answered too late. Its caller gets ErrBusy.
var errLate = errors.New("late")

// sheds reports whether the server may refuse w because of its deadline. tooSlowFor is only an
// estimate, which would refuse some bursts that the server can take. So unless the service has
// asked for a bound, the server first needs proof of an overload. s.mu is held.
func (s *Server[Op, Result]) sheds(w *waiter[Result]) bool {
	if w.deadline.IsZero() || len(s.waiters.byRequest) < fewWaiters {
		return false
	}
	return s.config.Raft.MaxBacklogBytes > 0 || s.waiters.overload.affects(w.patience())
}

// tooSlowFor reports whether the caller of w may be gone before the answer. A server that accepted
// all requests would, under overload, work only for such callers. s.mu is held.
func (s *Server[Op, Result]) tooSlowFor(w *waiter[Result]) bool {
	ws := &s.waiters
	// The queue may use a third of the time to spare. A snapshot can make it take twice as long.
	queueing := ws.pace.timeFor(len(ws.byRequest), ws.bytes) - ws.pace.least
	return queueing > (w.patience()-ws.pace.least)/3
}

// pace describes the latest answers. gap and size are moving averages.
type pace struct {
	gap   float64       // the nanoseconds between two answers, without idle time
	size  float64       // the bytes of a command
	least time.Duration // the fastest answer since the server was idle
	since time.Time     // the last answer, or the end of the last idle time
}

// answered records the answer to a command that had this place in the queue.
func (p *pace) answered(began time.Time, size, place int) {
	gap := time.Since(p.since)
	span := float64(2 * max(place, fewWaiters)) // answers come in batches: average over two
	p.gap += (float64(gap) - p.gap) / span
	p.size += (float64(size) - p.size) / span
	p.since = p.since.Add(gap)
	if took := p.since.Sub(began); place == 1 || took < p.least {
		p.least = took
	}
}

// timeFor estimates the time for some commands, by their number or their size, whichever takes
// longer. The estimate is right for a saturated server. For any other it is too high, and falls as
// the load rises.
func (p *pace) timeFor(commands, bytes int) time.Duration {
	return time.Duration(p.gap * max(float64(commands), float64(bytes)/(p.size+entryOverhead)))
}
