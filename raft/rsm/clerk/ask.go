package clerk

import (
	"context"
	"fmt"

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

// Ask sends a request until a server executes it or refuses it for good. It begins with the last
// known leader, or for a read with each server in turn if followers answer reads. Then it tries
// the leader that a reply names, or else the next server. It returns the reply, and the number of
// calls that it sent.
//
// If no reply comes, the client can't tell whether the request or the reply was lost. Ask sends
// the same arguments again in both cases, so a write may arrive many times, under one number.
// [rsm.Sessions.Do] executes the first copy in the log, and gives its result to the others.
//
// A server that is slow to answer may be paused, or may be a deposed leader that does not know it.
// So after a timeout that depends on measured round trips and the size of the request, Ask also
// calls the next server. It never repeats a call to a server while one is in flight, and accepts
// that call's reply at any time. So a large request or reply is sent once, and gets all the time
// that it needs. Ask relies on the network to report lost calls.
//
// The error is ErrExpired or ErrRefused if a server refuses, ErrNoServers, ErrNoAnswer,
// labrpc.ErrClosed, or that of the context. It is ErrUnreadable or ErrWrongCluster if every server
// reports one of these, unless the context is from [WaitForDisks]. If only some servers do, their
// reason is added to the context's error. rsm.ErrTooLarge comes with ErrRefused only if all calls
// were answered. A request or a reply that the network can't carry, such as one that is too large,
// gives labrpc.ErrBadType: with ErrRefused if the request has never left, and otherwise once the
// other servers have confirmed that the failure is at their leader, which is taken to be among the
// client's servers. While a server is silent, they may be unable to: Ask then goes on slowly until
// the context ends.
func Ask[R any, P Reply[R]](
	ctx context.Context, s *Servers, q Request,
) (reply *R, sent int, err error) {
	if err := ended(ctx); err != nil {
		return nil, 0, err
	}
	search := newLeaderSearch(s, q)
	calls := &search.calls
	if len(calls.ends) == 0 {
		return nil, 0, ErrNoServers
	}
	for {
		server, timeout := search.attempt()
		calls.start(ctx, server, newCall[R, P]())
		c, err := calls.wait(ctx, timeout)
		switch {
		case c == nil: // no reply in time, but it may still come
			search.timedOut(timeout)
		case c.err != nil: // the request or its reply was lost
			err = search.failed(c)
		case !c.answer.final(): // the server is busy, or is not the leader
			search.refused(c)
		default:
			search.found(c)
			return c.reply.(P), calls.sent, errorOf(c.answer, q.Read || calls.allAnswered())
		}
		if err == nil {
			err = search.prepareRetry(ctx)
		}
		if err != nil {
			return nil, calls.sent, search.explain(err)
		}
	}
}

// errorOf returns the error of a final answer, or nil if the request was executed. settled says
// that no other copy of the request can change anything.
func errorOf(a *Answer, settled bool) (err error) {
	switch a.Refusal {
	case "":
		return nil
	case Expired:
		err = ErrExpired
	case Dropped:
		err = errDropped
	case TooLarge:
		err = rsm.ErrTooLarge
		if settled { // otherwise a copy may still reach a server with a higher limit
			err = fmt.Errorf("%w: %w", ErrRefused, err)
		}
	default:
		err = fmt.Errorf("%w: %s", ErrRefused, a.Refusal)
	}
	if a.Reason != "" {
		err = fmt.Errorf("%w (server %d: %s)", err, a.Server, a.Reason)
	}
	return err
}
