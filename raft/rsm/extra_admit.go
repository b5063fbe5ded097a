package rsm

import (
	"context"
	"fmt"
	"time"

	"6.824/raft/internal/sizelimit"
	"6.824/raft/rsm/internal/admit"
)

// This file connects a server with its admission control. Package admit has the rule of overload.

// admitWrite returns nil if a command of size bytes may enter the log. Under overload it first
// waits for room, but not beyond the answer to w.
func (s *Server[Op, Result]) admitWrite(ctx context.Context, w *waiter[Result], size int) error {
	if err := s.checkSize(size); err != nil {
		return err
	}
	s.noteInherited()
	return s.admission.Admit(ctx, &w.ticket, admit.Write, size, w.done)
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

// noteApplied learns from an applied entry what later refusals depend on.
func (s *Server[Op, Result]) noteApplied(r Request, out outcome[Result]) {
	s.admission.Worked(admit.Write, time.Since(s.busySince))
	s.recordAttempt(r, out)
}

// admitRead returns nil if a read may begin. Under overload it first waits for room.
func (s *Server[Op, Result]) admitRead(ctx context.Context, r *reader) error {
	err := s.admission.Admit(ctx, &r.ticket, admit.Read, 0, s.rf.Done())
	if err != nil && s.stopped() {
		return ErrStopped
	}
	return err
}

// queryIfAwaited runs the query of a read, unless its caller has gone. Admission only estimates a
// wait, and a read, unlike an entry in the log, can still be dropped when its turn comes.
func (s *Server[Op, Result]) queryIfAwaited(r *reader) error {
	began := time.Now()
	if r.ticket.Expired(began) {
		return fmt.Errorf("%w: %w", ErrBusy, context.DeadlineExceeded)
	}
	r.query()
	s.admission.Worked(admit.Read, time.Since(began))
	s.admission.Leave(&r.ticket, true)
	return nil
}
