package rsm

import (
	"cmp"
	"context"
	"errors"
	"time"

	"6.824/raft/consensus"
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
	fits := s.pausing.Add(int64(callSize+size)) <= int64(s.config.MaxInFlightBytes)
	defer s.pausing.Add(-int64(callSize + size))
	deadline, _ := ctx.Deadline()
	pause := time.Millisecond + time.Duration(s.nonce())%time.Millisecond // not all at once
	for ; fits && 8*pause < time.Until(deadline); pause *= 2 {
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
	return nil, false, ErrBusy
}

// register returns the waiter for a request whose command has size bytes. If the request is in
// flight already, the call is a retry: it shares the first attempt's waiter and log entry.
func (s *Server[Op, Result]) register(ctx context.Context, r Request, size int) (
	w *waiter[Result], retry bool, err error,
) {
	w = &waiter[Result]{request: r, size: size, began: time.Now(), done: make(chan struct{})}
	s.mu.Lock()
	defer s.mu.Unlock()
	first := s.waiters.byRequest[r]
	if s.err == nil && s.tooLarge(size) { // ErrBusy would make its client try again
		w.size = 0 // Raft refuses it at once, so it takes no room from others
	} else if err = s.checkCalls(); err == nil && first == nil {
		err = s.checkQueue(ctx, size)
	}
	switch {
	case err != nil:
		return nil, false, err
	case first != nil:
		s.retries.Add(1)
		return first, true, nil
	}
	s.waiters.add(w)
	return w, false, nil
}

// tooLarge reports whether Raft.Offer refuses a command of size bytes with ErrTooLarge. Raft can't
// be asked without offering the command, so a test checks that the two agree.
func (s *Server[Op, Result]) tooLarge(size int) bool {
	limit := cmp.Or(max(s.config.Raft.MaxTransferBytes, 0), consensus.DefaultMaxTransferBytes)
	return size >= limit
}

// checkQueue returns an error if the waiters leave no room for one more command of size bytes, or
// no time. s.mu is held.
func (s *Server[Op, Result]) checkQueue(ctx context.Context, size int) error {
	switch {
	case s.waiters.bytes > 0 && s.waiters.bytes+size > s.config.MaxInFlightBytes:
		return ErrBusy
	case s.tooSlowFor(ctx):
		return errLate
	}
	return nil
}

// checkCalls returns an error if the server can't accept another call. s.mu is held.
func (s *Server[Op, Result]) checkCalls() error {
	switch {
	case s.err != nil:
		return ErrStopped
	case len(s.waiters.byRequest)+int(s.retries.Load())+s.reading >= s.config.MaxInFlight:
		return ErrBusy
	}
	return nil
}

// fewWaiters is the number of requests that don't count as a queue, however long they take.
const fewWaiters = 4

// errLate means that a request would probably be answered too late. Its caller gets ErrBusy.
var errLate = errors.New("late")

// tooSlowFor reports whether the caller of one more request may be gone before the answer. A
// server that accepted all requests would, under overload, work only for such callers. s.mu is
// held.
func (s *Server[Op, Result]) tooSlowFor(ctx context.Context) bool {
	deadline, ok := ctx.Deadline()
	ws := &s.waiters
	if !ok || len(ws.byRequest) < fewWaiters {
		return false
	}
	// The queue may use a third of the time to spare. A snapshot can make it take twice as long.
	queueing := ws.pace.timeFor(len(ws.byRequest), ws.bytes) - ws.pace.least
	return queueing > (time.Until(deadline)-ws.pace.least)/3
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
