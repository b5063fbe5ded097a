package clerk

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/raft/rsm"
	"6.824/raft/rsm/service"
)

// Request describes an RPC, which any server of the service may answer. The session and number of
// a write are not here, but in Args: see [WriteArgs].
type Request struct {
	Method string // for example "KVServer.Write"
	Args   any
	Size   int // approximate size of Args in bytes; 0 if small
	// To, if not nil, points to the addressee in Args. Ask sets its Within for each attempt.
	To *service.Addressee
	// Read says that the request changes nothing. If followers answer reads, such requests are
	// spread over all servers: see Answer.Followers.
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

// See asking.pause.
const (
	busyFactor  = 5
	busyPerByte = 200 * time.Nanosecond
	maxPerByte  = 2 * time.Microsecond
)

// Ask sends a request until a server executes it or refuses it for good. It begins with the last
// known leader, or for a read with each server in turn if followers answer reads. Then it tries
// the leader that a reply names, or else the next server. It returns the reply, and the number of
// calls that it sent.
//
// The error is ErrExpired or ErrRefused if a server refuses, ErrNoServers, ErrNoAnswer,
// labrpc.ErrClosed, or that of the context. It is ErrUnreadable or ErrWrongCluster if every server
// reports one of these, unless the context is from [WaitForDisks]. If only some servers do, their
// reason is added to the context's error. rsm.ErrTooLarge comes with ErrRefused only if all calls
// were answered. A request or a reply that the network can't carry, such as one that is too large,
// gives labrpc.ErrBadType: with ErrRefused if the request has never left, and otherwise once the
// other servers have confirmed that the failure is at their leader.
//
// A server that is slow to answer may be paused, or may be a deposed leader that does not know it.
// So after a timeout that depends on measured round trips and the size of the request, Ask also
// calls the next server. It never repeats a call to a server while one is in flight, and accepts
// that call's reply at any time. So a large request or reply is sent once, and gets all the time
// that it needs. Ask relies on the network to report lost calls.
func Ask[R any, P Reply[R]](
	ctx context.Context, s *Servers, q Request,
) (reply *R, sent int, err error) {
	if err := ended(ctx); err != nil {
		return nil, 0, err
	}
	if s.count() == 0 {
		return nil, 0, ErrNoServers
	}
	a := asking{Request: q, servers: s}
	a.begin()
	for reply == nil && err == nil {
		if deadline, ok := ctx.Deadline(); ok && q.To != nil {
			q.To.Within = time.Until(deadline)
		}
		start[R](a.calls, a.search.target, &q)
		var c *call
		c, err = a.wait(ctx)
		switch {
		case err != nil: // the context has ended
		case c == nil: // no reply in time
			a.search.skip(a.search.target)
		case c.err != nil: // the request or its reply was lost
			err = a.failed(c)
		default:
			answer := P(c.reply.(*R)).Answered()
			if final := a.answered(c, answer); final { // executed, or refused for good
				reply, err = c.reply.(*R), a.errorOf(answer)
			}
		}
		if reply == nil && err == nil {
			err = a.prepareRetry(ctx)
		}
	}
	err = a.end(err)
	return reply, a.sent, err
}

// asking is the state of one call of Ask.
type asking struct {
	Request
	servers   *Servers
	calls     *calls
	search    leaderSearch
	unusable  unusableServers
	backoff   time.Duration
	refusedIn time.Duration // how long the last answered call took
	timeouts  int
	busy      bool // the last answer was Busy
	sent      int  // calls, apart from those of the present search
	replies   int
}

// begin begins the search for the leader, among the servers that are known by now.
func (a *asking) begin() {
	if a.calls != nil {
		a.sent += a.calls.sent
	}
	a.calls = a.servers.calls()
	a.search = newLeaderSearch(a.servers, len(a.calls.ends), a.servers.first(a.Read))
	a.unusable, a.backoff, a.timeouts = unusableServers{}, minBackoff, 0
}

// wait returns the next call that ends, or nil if it is time to call another server as well.
func (a *asking) wait(ctx context.Context) (*call, error) {
	timeout := a.servers.timeout(a.Size, a.timeouts)
	c, err := a.calls.wait(ctx, timeout)
	a.search.attempts++
	if c == nil {
		a.timeouts++
		a.servers.suspect(a.search.target, timeout)
	}
	return c, err
}

// failed chooses the next server after a call without a reply. It returns an error if no call can
// succeed.
func (a *asking) failed(c *call) error {
	switch {
	case errors.Is(c.err, labrpc.ErrClosed):
		return c.err
	case errors.Is(c.err, labrpc.ErrNotSent) && a.sent+a.calls.sent == 1:
		a.sent--
		return fmt.Errorf("%w: %w", ErrRefused, c.err)
	case errors.Is(c.err, labrpc.ErrBadType): // the reply is too large, or the builds differ
		a.unusable.add(c.server, c.err)
	case c.server == a.search.target:
		a.busy = false
		a.servers.avoid(c.server, c.took)
	}
	delete(a.unusable.followers, c.server)
	a.search.skip(c.server)
	return nil
}

// answered reports whether an answer ends the request. If not, it chooses the next server.
func (a *asking) answered(c *call, answer *Answer) (final bool) {
	s, search := a.servers, &a.search
	a.replies, a.refusedIn = a.replies+1, c.took
	a.unusable.answered(c.server, answer)
	if answer.Refusal == WrongCluster { // ignore the leader and the voters that it names
		search.skip(c.server)
		return false
	}
	s.answered(c.server, answer, a.Size+sizeOf(c.reply), c.took)
	s.learn(answer.Voters)
	search.answered, a.busy = true, answer.Refusal == Busy
	leader, named := s.find(answer.Leader)
	switch {
	case a.busy: // end the round, back off, and ask the same server again
		search.target, search.attempts = c.server, search.known
	case answer.Refusal != WrongLeader:
		s.markFormer(answer.Voters)
		if !a.Read || !answer.Followers {
			s.setLeader(c.server)
		}
		return true
	case named && leader >= search.known: // the leader is a new member
		s.setLeader(leader)
		a.begin()
	case named && leader != c.server && !a.unusable.hasBadType(leader):
		search.target = leader
	default:
		search.skip(c.server)
	}
	return false
}

// errorOf returns the error of a final answer, or nil if the request was executed.
func (a *asking) errorOf(answer *Answer) error {
	err := errorOf(answer.Refusal)
	// An unanswered call may still reach a server with a higher limit, so this is no refusal.
	if answer.Refusal == TooLarge && !a.Read && a.replies < a.sent+a.calls.sent {
		err = rsm.ErrTooLarge
	}
	if err != nil && answer.Reason != "" {
		return fmt.Errorf("%w (server %d: %s)", err, answer.Server, answer.Reason)
	}
	return err
}

// prepareRetry backs off if a round of attempts is over. It returns an error if Ask must give up.
func (a *asking) prepareRetry(ctx context.Context) error {
	if !slices.Contains(a.calls.inFlight, true) {
		if err := a.unusable.check(ctx, a.servers, a.search.known); err != nil {
			return err
		}
	}
	if !a.search.roundOver() {
		return nil
	}
	a.search.beginRound()
	if a.GiveUp != nil && a.GiveUp() {
		return ErrNoAnswer
	}
	err := Sleep(ctx, a.pause())
	a.backoff = min(2*a.backoff, maxBackoff)
	if err == nil && a.servers.count() > a.search.known {
		a.begin() // a removed server has named new members, though no leader
	}
	return err
}

// pause returns the time between two rounds. Retries add to an overload. So the pause is longer
// after Busy, and for a large request it is a growing multiple of the time to send that.
func (a *asking) pause() time.Duration {
	pause, size := a.backoff, time.Duration(a.Size)
	if a.busy {
		pause = busyFactor*pause + size*busyPerByte
	}
	if a.Size >= large {
		pause += min(4*a.refusedIn*(a.backoff/minBackoff), size*maxPerByte)
	}
	return pause
}

// end ends the request, and returns its error with the reasons that the servers have given.
func (a *asking) end(err error) error {
	a.sent += a.calls.sent
	a.servers.recycle(a.calls)
	gaveUp := errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
	switch {
	case gaveUp && a.busy:
		return fmt.Errorf("%w; %w", err, rsm.ErrBusy)
	case gaveUp && len(a.unusable.reasons) > 0:
		return fmt.Errorf("%w; %w", err, a.unusable.reason())
	}
	return err
}

func sizeOf(reply any) int {
	if r, ok := reply.(interface{ Size() int }); ok {
		return r.Size()
	}
	return 0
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
