package rsm

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"

	"6.824/raft"
)

// Request identifies an operation: the Seq-th of a session, starting at 1. A client executes its
// operations one after the other, and retries each with the same Request until it has the result.
type Request struct {
	Session int64
	Seq     int64
}

// Submit replicates an operation, executes it exactly once, and returns its result. The result may
// be that of an earlier attempt.
func (s *Server[Op, Result]) Submit(ctx context.Context, request Request, op Op) (Result, error) {
	var none Result
	if request.Session <= 0 || request.Seq <= 0 {
		return none, fmt.Errorf("%w: request %+v", ErrSessionExpired, request)
	}
	out := s.replicate(ctx, command{Request: request}, &op)
	if errors.Is(out.err, ErrTooLarge) {
		return s.recall(ctx, request, out.err)
	}
	return out.result, out.err
}

// recall returns the refusal of a request that is too large, unless an earlier leader with a
// higher limit has executed it.
func (s *Server[Op, Result]) recall(ctx context.Context, r Request, refusal error) (
	Result, error,
) {
	var result Result
	err := s.Read(ctx, func() { result, refusal = s.sessions.Recall(r, refusal) })
	return result, cmp.Or(err, refusal)
}

// Propose replicates an operation without a session. It is applied once per attempt that reaches
// the log, so the machine must tolerate repetitions.
func (s *Server[Op, Result]) Propose(ctx context.Context, op Op) (Result, error) {
	out := s.replicate(ctx, command{Request: Request{noSession, s.nonce()}}, &op)
	return out.result, out.err
}

// replicate adds a command to the log, and waits until it is applied, or until this server can no
// longer tell whether it will be.
func (s *Server[Op, Result]) replicate(ctx context.Context, c command, op *Op) outcome[Result] {
	c.header = s.formats.header()
	var w *waiter[Result]
	err := s.operations.encode(c, op, func(b []byte) (err error) {
		if w, err = s.register(c.Request, len(b)); err == nil {
			// Not under the lock, which raft's loop may need for roleChanged.
			index, term, refusal := s.rf.Propose(raft.Raw(b))
			if errors.Is(refusal, ErrTooLarge) && s.rf.Status().Role == raft.Leader {
				s.answer(w, refusal)
			}
			s.placed(w, index, term, refusal == nil)
		}
		return err
	})
	if err != nil {
		return outcome[Result]{err: err}
	}
	select {
	case <-w.done:
	case <-ctx.Done():
		s.answer(w, ctx.Err()) // unless it has an answer by now
		<-w.done
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	out := w.out
	s.waiters.putBack(w)
	return out
}

// register adds a waiter for a request whose command has size bytes.
func (s *Server[Op, Result]) register(r Request, size int) (*waiter[Result], error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.admit(size); err != nil {
		return nil, err
	}
	return s.waiters.add(r, size), nil
}

// answer fails a waiter, unless it has an answer already.
func (s *Server[Op, Result]) answer(w *waiter[Result], err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.waiters.answer(w, outcome[Result]{err: err})
}

// admit returns an error if the server can't accept another operation of size bytes. s.mu is held.
func (s *Server[Op, Result]) admit(size int) error {
	switch {
	case s.err != nil:
		return ErrStopped
	case s.waiters.count+s.reading >= s.config.MaxInFlight:
		return ErrBusy
	case s.waiters.bytes > 0 && s.waiters.bytes+size > s.config.MaxInFlightBytes:
		return ErrBusy
	}
	return nil
}

// placed records the result of raft's Propose for a waiter's command. If that index was applied in
// the meantime, and the waiter has no answer, another leader's entry has taken its place.
func (s *Server[Op, Result]) placed(w *waiter[Result], index, term int, leader bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case !w.waits:
	case !leader || s.applied >= index || s.deposed(term):
		s.waiters.answer(w, outcome[Result]{err: ErrWrongLeader})
	default:
		s.waiters.place(w, index, term)
	}
}

// roleChanged is called by raft when its term or role changes, or when it is removed. Entries of
// an earlier term may still be committed, but this server can't tell. It fails their waiters, so
// that the clients ask the new leader.
func (s *Server[Op, Result]) roleChanged(term int, leader bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.term, s.leader = term, leader
	s.waiters.answerIf(func(w *waiter[Result]) bool {
		return w.index > 0 && s.deposed(w.term)
	}, outcome[Result]{err: ErrWrongLeader})
	if len(s.readers) > 0 && s.removed() {
		s.failReaders(ErrWrongLeader)
	}
}

// deposed reports whether this server's leadership in term is over. s.mu is held.
func (s *Server[Op, Result]) deposed(term int) bool {
	return s.term > term || s.term == term && !s.leader
}

// nonce returns a random number that identifies a request without a session. It also depends on
// the server and the term: if Config.Rand repeats itself, the entry of another replica or of an
// earlier incarnation must not answer this request. All nonces take the same number of bytes, so
// that no retry is too large unless all attempts were.
func (s *Server[Op, Result]) nonce() int64 {
	term, _ := s.rf.GetState()
	salt := rand.NewPCG(uint64(s.config.Me), uint64(term)).Uint64()
	s.mu.Lock()
	defer s.mu.Unlock()
	return int64((s.config.Rand.Uint64()^salt)>>2) | 1<<62
}
