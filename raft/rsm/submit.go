package rsm

import (
	"context"
	"fmt"
	"math/rand/v2"
)

// Request identifies an operation: the Seq-th of a session, starting at 1. A client executes its
// operations one after the other, and retries each with the same Request until it has the result.
type Request struct {
	Session int64
	Seq     int64
}

// Submit replicates an operation, executes it exactly once, and returns its result. The result may
// be that of an earlier attempt.
//
// Submit itself only appends the operation to Raft's log and waits. The operation is executed on
// every replica when its entry is committed: see applyLoop in apply.go.
func (s *Server[Op, Result]) Submit(ctx context.Context, request Request, op Op) (Result, error) {
	var none Result
	if request.Session <= 0 || request.Seq <= 0 {
		return none, fmt.Errorf("%w: request %+v", ErrSessionExpired, request)
	}
	out := s.replicate(ctx, command{Request: request}, &op)
	return s.allowForEarlierAttempts(ctx, request, out)
}

// Propose replicates an operation without a session. It is applied once per attempt that reaches
// the log, so the machine must tolerate repetitions, or keep [Sessions] of its own.
func (s *Server[Op, Result]) Propose(ctx context.Context, op Op) (Result, error) {
	out := s.replicate(ctx, proposalCommand(s.nonce()), &op)
	return out.result, out.err
}

// replicate adds a command to the log, and waits until it is applied, or until this server can no
// longer tell whether it will be. A waiter stands for the request meanwhile. In the first case,
// advance in apply.go answers it, and in the second, roleChanged.
func (s *Server[Op, Result]) replicate(ctx context.Context, c command, op *Op) outcome[Result] {
	c.header = s.header
	encoded, err := s.operations.encode(c, op)
	if err != nil {
		return outcome[Result]{err: err}
	}
	w, retry, err := s.register(c.Request)
	if err != nil {
		return outcome[Result]{err: err}
	}
	if retry { // the first attempt offers the command
		defer s.retries.Add(-1)
		return w.waitAsRetry(ctx)
	}
	s.offer(ctx, w, encoded)
	return w.wait(ctx)
}

// offer passes a waiter's command to Raft, unless the server is overloaded. Raft's Offer is Start
// without an index. s.mu is not held, since Raft's loop needs that lock for roleChanged, and may
// run on this goroutine.
func (s *Server[Op, Result]) offer(ctx context.Context, w *waiter[Result], encoded []byte) {
	if err := s.admitWrite(ctx, w, len(encoded)); err != nil {
		s.refuse(w, err)
		return
	}
	switch err := s.rf.Offer(encoded); {
	case err == nil:
	case s.stopped():
		s.refuse(w, ErrStopped)
	default: // admitWrite has ruled out the other reasons
		s.refuse(w, ErrWrongLeader)
	}
}

// roleChanged is called by raft when its term or role changes, or when this server is left without
// a leader. The entries that a deposed leader has appended may still be committed, but that
// server can't tell. So roleChanged fails their waiters, and the clients ask the new leader.
func (s *Server[Op, Result]) roleChanged(term int, leader bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if deposed := s.leader && (!leader || term > s.term); deposed {
		s.failWaiters(ErrWrongLeader)
	}
	s.term, s.leader = term, leader
	s.failStranded()
}

// nonce returns a random number that identifies a request without a session.
//
// The number also depends on the server and the term. Config.Rand may repeat itself, and the entry
// of another replica or of an earlier incarnation must not be taken for this request. All nonces
// have encodings of the same length, so that all attempts at an operation have the same size:
// either all of them exceed Raft's limit, or none does.
func (s *Server[Op, Result]) nonce() int64 {
	term, _ := s.rf.GetState()
	salt := rand.NewPCG(uint64(s.config.Me), uint64(term)).Uint64()
	s.mu.Lock()
	defer s.mu.Unlock()
	return int64((s.config.Rand.Uint64()^salt)>>2) | 1<<62
}
