package rsm

import (
	"context"
	"time"

	"6.824/raft/rsm/internal/deadline"
)

// waiter stands for a request in flight. It is registered before the command is passed to raft, so
// that the command can't be applied unnoticed. It stays until the command is applied or the
// leadership ends, even if its caller gives up: the command still takes memory and time.
type waiter[Result any] struct {
	request  Request
	size     int // of the command in bytes
	began    time.Time
	deadline time.Time // the first caller's deadline; zero if there is none
	place    int       // the number of waiters when it began, itself included
	out      outcome[Result]
	done     chan struct{} // closed once out is set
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

// outcome is the result of a request.
type outcome[Result any] struct {
	result Result
	id     int64 // of a new session, or a unique ID
	err    error
}

// waiters has the requests in flight.
type waiters[Result any] struct {
	byRequest map[Request]*waiter[Result]
	bytes     int // total size of their commands

	// The calls that pause in registerLater, and may still become waiters.
	pausing      map[Request]int
	pausingBytes int
	refusesUntil time.Time // a recent refusal concerns the deadlines before this time

	pace pace
}

func newWaiters[Result any]() waiters[Result] {
	return waiters[Result]{byRequest: map[Request]*waiter[Result]{}, pausing: map[Request]int{}}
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

// add adds w, whose request must not have a waiter yet.
func (ws *waiters[Result]) add(w *waiter[Result]) {
	ws.byRequest[w.request] = w
	ws.bytes += w.size
	w.place = len(ws.byRequest)
	if w.place == 1 {
		ws.pace.since, ws.pace.latest = w.began, 0
	}
}

// answer answers and removes the waiter of a request, if there is one.
func (ws *waiters[Result]) answer(r Request, out outcome[Result]) {
	w := ws.byRequest[r]
	if w == nil {
		return
	}
	delete(ws.byRequest, r)
	ws.bytes -= w.size
	if out.err == nil {
		ws.pace.answered(w.began, w.size, w.place)
	}
	w.out = out
	close(w.done)
}

// failAll answers all waiters with an error.
func (ws *waiters[Result]) failAll(err error) {
	for r := range ws.byRequest {
		ws.answer(r, outcome[Result]{err: err})
	}
}
