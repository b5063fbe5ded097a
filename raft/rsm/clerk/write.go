package clerk

import (
	"context"

	"6.824/raft/rsm"
	"6.824/raft/rsm/service"
)

// Write executes an operation once. If it may have been executed but its result is unknown, the
// error wraps [ErrMaybe].
func (c *Client[Op, Result]) Write(ctx context.Context, op Op) (result Result, err error) {
	if err := c.checkWhole(&op); err != nil {
		return result, err
	}
	err = c.session.Do(ctx, func(number rsm.Request) (sent int, err error) {
		result, sent, err = c.sendUntilAnswered(ctx, number, op)
		return sent, err
	})
	return result, err
}

// sendUntilAnswered sends a write, always with the same number, until the leader answers (Raft
// extended, §8). It also returns how many calls it has sent.
//
// If no reply comes, the client can't tell whether the request or the reply was lost. It sends the
// request again in both cases, so a write may reach the log many times. By its number, the servers
// execute only the first copy, and give that copy's result to the others: see rsm.Sessions.Do.
//
// The request arrives at [service.Server.Write].
func (c *Client[Op, Result]) sendUntilAnswered(ctx context.Context, number rsm.Request, op Op) (
	result Result, sent int, err error,
) {
	args := &service.WriteArgs[Op]{Request: number, Op: op, To: c.to()}
	rpc := Request{Method: c.write, Args: args, To: &args.To, Size: sizeOf(&args.Op)}
	search := c.newSearch(rpc)
	for {
		reply, err := askLikelyLeader[service.ResultReply[Result]](ctx, &search)
		switch err {
		case errTryAgain: // a message was lost or is late, or that server is not the leader
			continue // with the same args, and so with the same number
		case nil:
			return reply.Result, search.calls.sent, nil
		default: // the context has ended, or the servers refuse for good
			return result, search.calls.sent, err
		}
	}
}
