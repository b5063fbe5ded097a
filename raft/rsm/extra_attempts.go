package rsm

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"6.824/raft/rsm/internal/errs"
)

// This file keeps a refusal true to its word, "not executed, and won't be". A client repeats a
// request until it has the result, so a request that a server refuses may be a retry. The server
// may only say that it was not executed if no earlier attempt is, or was, in its log.

// Refused reports whether an error means that the operation was not executed, and won't be. After
// any other error, this attempt or an earlier attempt may be in the log.
//
// A refusal by [Server.Submit] also covers the earlier attempts with the same Request, as far as a
// server can know of them. It can't speak for an attempt that is still on its way, nor for a new
// leader that it has not heard of. A caller that reaches the servers over a network should use
// package clerk, whose errors cover all attempts.
func Refused(err error) bool {
	gaveUp := errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
	if gaveUp || errors.Is(err, errs.ErrMaybe) {
		return false // the error may also wrap the refusal of one attempt
	}
	return errors.Is(err, ErrBusy) || errors.Is(err, ErrBadOp) || errors.Is(err, ErrTooLarge)
}

// errBusyMaybe is ErrBusy for a request of which an earlier attempt may be executed, or may have
// been. [Refused] is false for it.
var errBusyMaybe = fmt.Errorf("%w: %w", errs.ErrMaybe, ErrBusy)

// allowForEarlierAttempts returns the answer to a request whose latest attempt has this outcome.
func (s *Server[Op, Result]) allowForEarlierAttempts(
	ctx context.Context, r Request, out outcome[Result],
) (Result, error) {
	if errors.Is(out.err, ErrTooLarge) {
		out.result, out.err = s.recall(ctx, r, out.err)
	}
	if errors.Is(out.err, ErrBusy) && Refused(out.err) && s.mayHaveAttempt(r) {
		out.err = errBusyMaybe
	}
	return out.result, out.err
}

// recall answers a request that is too large for this leader's log. An earlier leader with a
// higher limit may have executed the request: then recall returns the result from the session.
// Otherwise it returns refusal.
func (s *Server[Op, Result]) recall(ctx context.Context, r Request, refusal error) (
	Result, error,
) {
	var result Result
	err := s.Read(ctx, func() {
		result, refusal = s.sessions.Recall(r, refusal)
		refusal = cmp.Or(refusal, s.sessions.checkSaved(r))
	})
	return result, cmp.Or(err, refusal)
}

// attempts is what a server knows about the attempts in its log that have no waiter.
type attempts struct {
	// inherited is the last index of the log before this server, as the leader of term, accepted
	// its first request. The entries up to it may be attempts at any request.
	inherited int
	term      int
	// lastSeq has the number of each session's last executed request, by the session's ID. It is a
	// copy, since only the applier may read the sessions. Closed sessions stay in it for a while.
	// Only the applier writes it.
	lastSeq map[int64]int64
}

// mayHaveAttempt reports whether the server can't rule out that its log has an attempt at r.
func (s *Server[Op, Result]) mayHaveAttempt(r Request) bool {
	s.noteInherited()
	s.mu.Lock()
	defer s.mu.Unlock()
	knowsLog := s.leader && s.attempts.term == s.term && s.applied >= s.attempts.inherited
	inFlight := s.waiters[r] != nil
	lastSeq, open := s.attempts.lastSeq[r.Session]
	return !knowsLog || inFlight || !open || lastSeq >= r.Seq
}

// noteInherited sets attempts.inherited at the first request of each leadership.
func (s *Server[Op, Result]) noteInherited() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.leader && s.attempts.term != s.term {
		s.attempts.term, s.attempts.inherited = s.term, s.rf.Status().LastIndex
	}
}

// recordAttempt notes the outcome of an applied entry. Only the applier calls it.
func (s *Server[Op, Result]) recordAttempt(r Request, out outcome[Result]) {
	executed := r.Session > 0 && out.err == nil
	opened := commandKind(r.Session) == openSession && out.id != 0
	mostAreClosed := len(s.attempts.lastSeq) > 2*s.sessions.Len()
	switch {
	case executed:
		s.setLastSeq(r.Session, r.Seq)
	case opened && mostAreClosed:
		s.copySessions()
	case opened:
		s.setLastSeq(out.id, 0)
	}
}

func (s *Server[Op, Result]) setLastSeq(session, seq int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.attempts.lastSeq[session] = seq
}

// copySessions makes attempts.lastSeq an exact copy of the sessions. Only the applier calls it.
func (s *Server[Op, Result]) copySessions() {
	lastSeq := make(map[int64]int64, s.sessions.Len())
	for session := range s.sessions.Since(0) {
		lastSeq[session.ID] = session.Seq
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.attempts.lastSeq = lastSeq
}
