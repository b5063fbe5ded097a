package rsm

import (
	"context"
	"errors"
	"fmt"
	"time"

	"6.824/raft/internal/sizelimit"
	"6.824/raft/rsm/internal/deadline"
)

// This file decides which calls a server accepts, and which get ErrBusy.

// registerLater handles a request that would be answered too late. It pauses and calls register
// again, while the caller's deadline leaves time: see extra_overload.go.
func (s *Server[Op, Result]) registerLater(ctx context.Context, r Request, size int) (
	w *waiter[Result], retry bool, err error,
) {
	const callSize = 4 << 10 // approximate memory of a goroutine
	fits := s.countPausing(r, 1, callSize+size) <= s.config.MaxInFlightBytes
	defer s.countPausing(r, -1, callSize+size)
	if !fits {
		return nil, false, ErrBusy
	}
	due, _ := deadline.Of(ctx)
	patience := time.Until(due)
	for pause := range s.pauses(due) {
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
	s.waiters.refused(patience)
	return nil, false, ErrBusy
}

// countPausing adds n calls of size bytes to those that pause in registerLater, and returns the
// bytes of all of them. n is negative for calls that go on.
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

// checkSize returns an error if a command, whose encoding has size bytes, is too large for the log.
// Only the leader says so, since its limit is the one that counts.
func (s *Server[Op, Result]) checkSize(size int) error {
	const tag = 1 // the byte that Raft adds
	tooLarge := sizelimit.Check(s.config.maxCommand(), tag+size)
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
	case s.tooSlowFor(w):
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

// errLate means that a request would probably be answered too late. Its caller gets ErrBusy.
var errLate = errors.New("late")

// auditWaiters tells a reference's suite if bytes are counted although nothing is in flight. Such
// a leak does no harm at first, and then makes the server busy for ever. s.mu is held.
func (s *Server[Op, Result]) auditWaiters() {
	ws := &s.waiters
	atRest := len(ws.byRequest) == 0 && len(ws.pausing) == 0
	if !atRest || (ws.bytes == 0 && ws.pausingBytes == 0) {
		return
	}
	if probe, ok := s.config.Raft.Host.(interface{ Miscounted(error) }); ok {
		probe.Miscounted(fmt.Errorf("counts %d bytes in flight and %d that pause, but has none",
			ws.bytes, ws.pausingBytes))
	}
}
