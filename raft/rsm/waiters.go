package rsm

import (
	"context"
	"errors"

	"6.824/raft/rsm/internal/admit"
)

// waiter stands for a request in flight. It is registered before the command is passed to raft, so
// that the command can't be applied unnoticed. It stays until the command is applied or the
// leadership ends, even if its caller gives up: a retry can then share it.
type waiter[Result any] struct {
	request Request
	out     outcome[Result]
	done    chan struct{} // closed once out is set
	ticket  admit.Ticket  // counts the request towards the server's load
}

// outcome is the result of a request.
type outcome[Result any] struct {
	result Result
	id     int64 // of a new session, or a unique ID
	err    error
}

// register returns the waiter for a request. If the request is in flight already, the call is a
// retry: it shares the first attempt's waiter and log entry, and counts in s.retries.
func (s *Server[Op, Result]) register(r Request) (w *waiter[Result], retry bool, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	w, retry = s.waiters[r]
	switch {
	case s.err != nil:
		return nil, false, ErrStopped
	case !retry:
		w = &waiter[Result]{request: r, done: make(chan struct{})}
		s.waiters[r] = w
	case s.retries.Load() >= int64(s.config.MaxInFlight):
		return nil, false, ErrBusy
	default:
		s.retries.Add(1)
	}
	return w, retry, nil
}

// wait returns the outcome, or the error of ctx if that ends first.
func (w *waiter[Result]) wait(ctx context.Context) outcome[Result] {
	if ctx.Done() == nil { // as for an RPC handler; a receive is cheaper than a select
		<-w.done
		return w.out
	}
	select {
	case <-w.done:
	case <-ctx.Done():
	}
	select { // if both have happened, the scheduler must not decide
	case <-w.done:
		return w.out
	default:
		return outcome[Result]{err: ctx.Err()}
	}
}

// waitAsRetry is wait for a later attempt. If the first one was refused because its own context
// ended, that is only a busy server to this caller.
func (w *waiter[Result]) waitAsRetry(ctx context.Context) outcome[Result] {
	out := w.wait(ctx)
	if errors.Is(out.err, ErrBusy) {
		out.err = ErrBusy
	}
	return out
}

// answer removes a waiter, and wakes the calls that wait for it. s.mu is held.
func (s *Server[Op, Result]) answer(w *waiter[Result], out outcome[Result]) {
	delete(s.waiters, w.request)
	s.admission.Leave(&w.ticket, out.err == nil)
	w.out = out
	close(w.done)
}

// refuse answers a waiter whose command has not entered the log, unless it has its answer already.
func (s *Server[Op, Result]) refuse(w *waiter[Result], err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.waiters[w.request] == w {
		s.answer(w, outcome[Result]{err: err})
	}
}

// failWaiters answers all waiters with an error. s.mu is held.
func (s *Server[Op, Result]) failWaiters(err error) {
	for _, w := range s.waiters {
		s.answer(w, outcome[Result]{err: err})
	}
}
