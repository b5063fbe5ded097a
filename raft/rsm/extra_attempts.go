package rsm

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"6.824/raft/rsm/internal/errs"
)

// This file keeps ErrBusy true to its word, "not executed, and won't be". A client repeats a
// request until it has the result, so a request that a server refuses may be a retry. The server
// may only say that it was not executed if no earlier attempt is, or was, in its log.

// errBusyMaybe is ErrBusy for a request of which an earlier attempt may be executed, or may have
// been. [Refused] is false for it.
var errBusyMaybe = fmt.Errorf("%w: %w", errs.ErrMaybe, ErrBusy)

// attempts is what a server knows about the attempts in its log that have no waiter.
type attempts struct {
	// inherited is the last index of the log before this server, as the leader of term, accepted
	// its first request. The entries up to it may be attempts at any request.
	inherited int
	term      int
	// lastSeq has the number of each session's last executed request, by the session's ID. It is a
	// copy, since only the applier may read the sessions. Closed sessions stay in it for a while.
	lastSeq map[int64]int64
}

// noteInherited sets attempts.inherited at the first request of each leadership. s.mu is held.
func (s *Server[Op, Result]) noteInherited() {
	if s.leader && s.attempts.term != s.term {
		s.attempts.term, s.attempts.inherited = s.term, s.rf.Status().LastIndex
	}
}

// recordAttempt notes the outcome of an applied entry. s.mu is held.
func (s *Server[Op, Result]) recordAttempt(r Request, out outcome[Result]) {
	executed := r.Session > 0 && out.err == nil
	opened := commandKind(r.Session) == openSession && out.id != 0
	switch {
	case executed:
		s.attempts.lastSeq[r.Session] = r.Seq
	case opened:
		s.attempts.lastSeq[out.id] = 0
	}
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

// forgetClosedSessions removes the closed sessions from attempts.lastSeq, once they are the
// majority. Only the applier calls it.
func (s *Server[Op, Result]) forgetClosedSessions() {
	if len(s.attempts.lastSeq) > 2*s.sessions.Len() {
		s.copySessions()
	}
}

// qualifyBusy returns the error for a request that has failed with err. That is err, unless err is
// ErrBusy and the server can't rule out an earlier attempt.
func (s *Server[Op, Result]) qualifyBusy(r Request, err error) error {
	if !errors.Is(err, ErrBusy) {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.noteInherited()
	knowsLog := s.leader && s.applied >= s.attempts.inherited
	inFlight := s.waiters.byRequest[r] != nil || s.waiters.pausing[r] > 0
	lastSeq, open := s.attempts.lastSeq[r.Session]
	if knowsLog && !inFlight && open && lastSeq < r.Seq {
		return err
	}
	return errBusyMaybe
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
