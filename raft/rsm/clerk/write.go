package clerk

import "context"

// sendUntilAnswered gives a write a number, and sends that same number until the leader answers
// (Raft extended, §8).
//
// If no reply comes, the client can't tell whether the request or the reply was lost. It sends the
// request again in both cases, so a write may reach the log many times. By its number, the servers
// execute only the first copy, and give that copy's result to the others: see rsm.Sessions.Do.
//
// The request arrives at [Service.Write], or at the server's own handler of that name.
func (c *Client[Op, Result]) sendUntilAnswered(ctx context.Context, op Op) (Result, error) {
	var none Result
	number, err := c.session.nextNumber(ctx)
	if err != nil {
		return none, err
	}
	args := &WriteArgs[Op]{Request: number, Op: op, To: c.to()}
	search := c.newSearch(c.writeRPC(args))
	for {
		reply, err := askLikelyLeader[ResultReply[Result]](ctx, &search)
		switch err {
		case errTryAgain: // a message was lost or is late, or that server is not the leader
			continue // with the same args, and so with the same number
		case nil:
			c.session.confirm()
			return reply.Result, nil
		default: // the context has ended, or the servers refuse for good
			return none, c.session.writeFailed(ctx, search.calls.sent, err)
		}
	}
}

// Write executes an operation once. If it may have been executed but its result is unknown, the
// error wraps [ErrMaybe].
func (c *Client[Op, Result]) Write(ctx context.Context, op Op) (result Result, err error) {
	if err := c.session.lock(ctx); err != nil {
		return result, err
	}
	defer c.session.unlock()
	result, err = c.sendUntilAnswered(ctx, op)
	// Rarely, the servers have dropped the session, and know that they have executed no copy of
	// the write. Only then is it safe to begin anew, with another number. A caller that can return
	// an error gets ErrExpired instead: see WithRetryUntilRepaired.
	for err == errNeedsNewSession {
		result, err = c.sendUntilAnswered(ctx, op)
	}
	return result, err
}
