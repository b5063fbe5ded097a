package clerk

import (
	"context"

	"6.824/raft/rsm/service"
)

// Request describes an RPC, which any server of the service may answer. The session and number of
// a write are not here, but in Args: see [service.WriteArgs].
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
	Answered() *service.Answer
}

// Ask sends a request until a server executes it or refuses it for good. It begins with the last
// known leader, or for a read with each server in turn if followers answer reads. Then it tries
// the leader that a reply names, or else the next server. It returns the reply, and the number of
// calls that it sent. All calls have the same arguments, so a write needs a number from a
// [Session].
//
// A server that is slow to answer may be paused, or may be a deposed leader that does not know it.
// So after a timeout that depends on measured round trips and the size of the request, Ask also
// calls the next server. It never repeats a call to a server while one is in flight, and accepts
// that call's reply at any time. So a large request or reply is sent once, and gets all the time
// that it needs. Ask relies on the network to report lost calls.
//
// After [service.Busy], Ask backs off and calls the same server again. If that server does not
// name itself as the leader, Ask does so only during the request's first second.
//
// The errors are described with [ErrMaybe] and the variables beside it. Ask returns only their
// causes: it is the Session that adds ErrMaybe.
func Ask[R any, P Reply[R]](
	ctx context.Context, s *Servers, q Request,
) (reply *R, sent int, err error) {
	search := newLeaderSearch(s, q)
	reply, err = askUntilAnswered[R, P](ctx, &search)
	return reply, search.calls.sent, err
}

// askUntilAnswered repeats a request until it has a final answer, or must give up.
func askUntilAnswered[R any, P Reply[R]](ctx context.Context, search *leaderSearch) (*R, error) {
	for {
		reply, err := askLikelyLeader[R, P](ctx, search)
		if err != errTryAgain {
			return reply, err
		}
	}
}

// askLikelyLeader makes one attempt at a request, at the server that most likely leads. If that
// brings no final answer, it chooses the server for the next attempt, and returns errTryAgain.
func askLikelyLeader[R any, P Reply[R]](ctx context.Context, search *leaderSearch) (*R, error) {
	server, timeout, err := search.awaitNextAttempt(ctx)
	if err != nil {
		return nil, search.explain(err)
	}
	search.calls.start(ctx, server, newCall[R, P]())
	c, err := search.calls.wait(ctx, timeout)
	switch {
	case c == nil: // no reply in time, but it may still come
		search.timedOut(timeout)
	case c.err != nil: // the request or its reply was lost
		err = search.failed(c)
	case !isFinal(c.answer): // the server is busy, or is not the leader
		search.refused(c)
	default:
		return c.reply.(P), search.conclude(c)
	}
	if err != nil {
		return nil, search.explain(err)
	}
	return nil, errTryAgain
}

// isFinal reports whether the request was executed, or refused for a reason that every other
// server would give, too.
func isFinal(a *service.Answer) bool {
	switch a.Refusal {
	case service.WrongLeader, service.Busy, service.WrongCluster:
		return false
	}
	return true
}

// sizeOf returns the approximate size of an operation or a reply in bytes, or 0 if it is small.
func sizeOf(v any) int {
	if sized, ok := v.(interface{ Size() int }); ok {
		return sized.Size()
	}
	return 0
}
