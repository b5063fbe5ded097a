package clerk

import (
	"context"
	"errors"
	"time"

	"6.824/labrpc"
)

// Request is a client request, which any server of the service may answer.
type Request struct {
	Method string // for example "KVServer.Write"
	Args   any
	Size   int // approximate size of Args in bytes; 0 if small
	// Read says that the request changes nothing. If followers answer reads, they get their share:
	// see Answer.Followers.
	Read bool
	// GiveUp, if not nil, is called after each round of failed attempts, one per server. If it
	// returns true, Ask returns ErrNoAnswer.
	GiveUp func() bool
}

// A Reply is a pointer to a reply that embeds an Answer. If the reply may be large, it should have
// a method Size() int that returns its approximate size in bytes.
type Reply[R any] interface {
	*R
	Answered() *Answer
}

// The backoff after a round of failed attempts. It doubles each time.
const (
	minBackoff = 5 * time.Millisecond
	maxBackoff = 100 * time.Millisecond
)

// leaderless is how long a request finds no leader before former servers get their turn.
const leaderless = 2 * time.Second

// Ask sends a request to the last known leader, or a read to each server in turn if followers
// answer reads. Then it tries the leader that a reply names, or the next server, until one
// answers. It also returns the number of calls that it sent. The error is ErrExpired or ErrRefused
// if a server refuses, ErrNoServers, ErrNoAnswer, labrpc.ErrClosed, or that of the context. It is
// ErrUnreadable or ErrWrongCluster if all servers say one of these, unless the context is from
// [WaitForDisks]. If only some do, the context's error says so.
//
// A server that is slow to answer may be paused, or may be a deposed leader that does not know it.
// So after a timeout that depends on measured round trips and the size of the request, Ask also
// calls the next server. It never repeats a call to a server while one is in flight, and accepts
// its reply at any time: so a large request or reply is sent once, and arrives. The network
// reports lost calls.
func Ask[R any, P Reply[R]](
	ctx context.Context, s *Servers, q Request,
) (reply *R, sent int, err error) {
	if err := ended(ctx); err != nil {
		return nil, 0, err
	}
	calls := s.calls()
	if len(calls.ends) == 0 {
		return nil, 0, ErrNoServers
	}
	defer s.putBack(calls)
	var unusable unfit
	defer func() { err = unusable.explain(err) }()
	var (
		server  = min(s.first(q.Read), len(calls.ends)-1) // whose reply is due
		turn    = server                                  // the last one that was chosen in turn
		failed  = 0                                       // attempts since the last backoff
		heard   = false                                   // a server has answered since then
		all     = false                                   // former servers get their turn, too
		late    = 0                                       // number of timeouts
		backoff = minBackoff
		began   = time.Now()
	)
	next := func() int {
		turn = s.next(turn, len(calls.ends), all)
		return turn
	}
	for {
		start[R](calls, server, &q)
		timeout := s.timeout(q.Size, late)
		c, err := calls.wait(ctx, timeout)
		failed++
		if c == nil {
			s.doubt(server, timeout)
		}
		switch {
		case err != nil:
			return nil, calls.sent, err
		case c == nil:
			late++
			server = next()
		case errors.Is(c.err, labrpc.ErrClosed):
			return nil, calls.sent, c.err
		case c.err == nil:
			reply := c.reply.(*R)
			a := P(reply).Answered()
			unusable.note(c.server, a)
			if len(unusable) == len(calls.ends) && !unusable.awaited(ctx) {
				return nil, calls.sent, unusable.err()
			}
			if a.Refusal == WrongCluster { // its leader and its voters are not ours
				if c.server == server {
					server = next()
				}
				break
			}
			s.answered(c.server, a, q.Size+sizeOf(reply), c.took)
			s.learn(a.Voters)
			heard = true
			leader, named := s.find(a.Leader)
			switch {
			case a.Refusal == Busy:
				server, failed = c.server, len(calls.ends)
			case a.Refusal != WrongLeader:
				s.retire(a.Voters)
				if !q.Read || !a.Followers {
					s.remember(c.server)
				}
				return reply, calls.sent, errorOf(a.Refusal)
			case named && leader >= len(calls.ends): // a new server: begin again with it
				s.remember(leader)
				reply, sent, err := Ask[R, P](ctx, s, q)
				return reply, sent + calls.sent, err
			case named && leader != c.server:
				server = leader
			case c.server == server:
				server = next()
			}
		case c.server == server:
			s.avoid(server, c.took)
			server = next()
		}
		if failed < s.round(len(calls.ends), all) {
			continue
		}
		// Servers that answer may have been removed, and former ones may be back.
		failed, heard, all = 0, false, !heard || time.Since(began) > leaderless
		if q.GiveUp != nil && q.GiveUp() {
			return nil, calls.sent, ErrNoAnswer
		}
		if err := Sleep(ctx, backoff); err != nil {
			return nil, calls.sent, err
		}
		backoff = min(2*backoff, maxBackoff)
		if s.count() > len(calls.ends) { // a removed server knows the new ones, but no leader
			reply, sent, err := Ask[R, P](ctx, s, q)
			return reply, sent + calls.sent, err
		}
	}
}

func sizeOf(reply any) int {
	if r, ok := reply.(interface{ Size() int }); ok {
		return r.Size()
	}
	return 0
}

// calls are the calls of one request, at most one to each server at a time. They are reused when
// none is in flight.
type calls struct {
	servers  *Servers
	ends     []*labrpc.ClientEnd
	inflight []bool     // per server
	done     chan *call // buffered for all servers
	timeout  *time.Timer
	sent     int
}

// call is one call to a server. The network owns it until it is done.
type call struct {
	of     *calls
	server int
	size   int
	began  time.Time
	took   time.Duration
	reply  any
	err    error
}

func newCalls(s *Servers) *calls {
	n := len(s.ends)
	timeout := time.NewTimer(0)
	timeout.Stop()
	return &calls{servers: s, ends: s.ends, inflight: make([]bool, n), done: make(chan *call, n),
		timeout: timeout}
}

// start calls a server, unless a call to it is in flight, too many bytes of other requests are, or
// a reply is waiting.
func start[R any](cs *calls, server int, q *Request) {
	if cs.inflight[server] || len(cs.done) > 0 || !cs.servers.begin(server, q.Size) {
		return
	}
	cs.inflight[server] = true
	cs.sent++
	c := &struct {
		call
		buffer R
	}{call: call{of: cs, server: server, size: q.Size, began: time.Now()}}
	c.reply = &c.buffer
	cs.ends[server].Begin(q.Method, q.Args, c.reply, c.finish)
}

func (c *call) finish(err error) {
	c.err, c.took = err, time.Since(c.began)
	c.of.servers.end(c.server, c.size)
	c.of.done <- c
}

// wait returns the next call that is done, or nil after a timeout.
func (cs *calls) wait(ctx context.Context, timeout time.Duration) (c *call, err error) {
	cs.timeout.Reset(timeout)
	defer cs.timeout.Stop()
	select {
	case c = <-cs.done:
		cs.inflight[c.server] = false
		return c, nil
	case <-cs.timeout.C:
		return nil, ended(ctx)
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// Sleep sleeps for d, or returns the context's error if that ends first.
func Sleep(ctx context.Context, d time.Duration) error {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return ended(ctx)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// ended returns the context's error, if it has ended. A deadline counts from its exact time,
// whether or not its timer has fired yet: otherwise the scheduler would decide when two timers
// coincide.
func ended(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if deadline, ok := ctx.Deadline(); ok && !time.Now().Before(deadline) {
		return context.DeadlineExceeded
	}
	return nil
}
