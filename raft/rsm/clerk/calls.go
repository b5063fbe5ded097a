package clerk

import (
	"context"
	"time"

	"6.824/labrpc"
	"6.824/raft/rsm/internal/deadline"
	"6.824/raft/rsm/service"
)

// calls are the RPCs of one request, at most one to each server at a time.
type calls struct {
	servers  *Servers
	request  Request
	ends     []*labrpc.ClientEnd // of the servers that the request knows
	inFlight []bool              // by index in ends
	done     chan *call          // buffered for all servers
	sent     int
	replies  int
}

// call is one RPC. The network owns it until it is done.
type call struct {
	server int
	reply  any
	answer *service.Answer // in reply
	err    error           // if there is no reply
	took   time.Duration
}

// newCall returns a call with an empty reply.
func newCall[R any, P Reply[R]]() *call {
	c := new(struct { // one allocation for both
		call
		value R
	})
	c.reply, c.answer = &c.value, P(&c.value).Answered()
	return &c.call
}

// reset abandons the calls in flight, and goes on with all servers that the client knows by now.
func (cs *calls) reset() {
	cs.ends = cs.servers.all()
	cs.inFlight, cs.done = make([]bool, len(cs.ends)), make(chan *call, len(cs.ends))
}

// start calls a server. It does nothing if this request already has a call in flight to that
// server, if a reply is waiting to be read, or if other requests have too many bytes in flight to
// that server.
func (cs *calls) start(ctx context.Context, server int, c *call) {
	s, q, done := cs.servers, &cs.request, cs.done
	if cs.inFlight[server] || len(done) > 0 || !s.reserve(server, q.Size) {
		return
	}
	if due, ok := deadline.Of(ctx); ok && q.To != nil {
		q.To.Within = time.Until(due)
	}
	cs.inFlight[server] = true
	cs.sent++
	c.server = server
	size, began := q.Size, time.Now()
	cs.ends[server].Begin(q.Method, q.Args, c.reply, func(err error) {
		c.err, c.took = err, time.Since(began)
		s.release(c.server, size)
		done <- c
	})
}

// wait returns the next call that is done, or nil after a timeout or the end of the context.
func (cs *calls) wait(ctx context.Context, timeout time.Duration) (*call, error) {
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	select {
	case c := <-cs.done:
		cs.inFlight[c.server] = false
		if c.err == nil {
			cs.replies++
		}
		return c, nil
	case <-timer.C:
		return nil, ended(ctx)
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// allAnswered reports whether every call that was sent has had its reply.
func (cs *calls) allAnswered() bool { return cs.replies == cs.sent }
