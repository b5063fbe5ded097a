package quote

import "6.824/labrpc/labtest/fault"

// handlerRule explains a check that names the server and the RPC whose handling was wrong. It
// begins at the reply of the server's last such call. If a server grants a vote that it should have
// refused, for example:
//
//	raft/1 handled RequestVote of raft/0:
//	  reply.Granted = true
//	  if args.LastIndex >= len(rf.log) {    // true
//
// In a sharded store, it adds how the group executed the last moves of the request's shard.
var handlerRule = rule{
	name:    "handler",
	applies: func(q *quoter) bool { return !q.OnlyWaits && q.Method != "" && q.Blamed == 0 },
	quote:   (*quoter).quoteHandler,
	decides: true,
}

func (q *quoter) quoteHandler() {
	c := q.namedCall()
	if c == nil || c.isBetweenPeers() || len(q.Fields) > 0 {
		q.quoteFindings(q.withFieldWrites(q.handling(c)))
		return
	}
	q.findRoles()
	if q.Fields != nil { // an empty list says that the state is right, and the handler is wrong
		q.quoteFindings(q.execution(c), q.endOfWait(c))
		return
	}

	q.addPreface(q.shardHistory(c))
	moves := q.movesOf(c, q.end())
	isAnswered := func(move *call) bool { return sameGroup(move.To, c.To) && move.reply != nil }
	lastMove := lastCall(moves, isAnswered)
	otherMove := lastCall(moves,
		func(move *call) bool { return isAnswered(move) && move.Method != lastMove.Method })
	q.quoteFindings(q.execution(c), q.execution(lastMove), q.execution(otherMove))
}

// namedCall returns the call of q.Method that q.Server received or answered last, or nil. If the
// check's text names clients, only a call whose reply has reached one of them counts.
func (q *quoter) namedCall() *call {
	namesClient := hasArgument(q.What, fault.IsClient)
	var last *call
	for _, c := range q.calls {
		if c.To != q.Server || c.Method != q.Method {
			continue
		}
		reachedClient := c.returned > 0 && q.namesNode(c.From)
		if namesClient && !reachedClient {
			continue
		}
		if last == nil || max(c.delivered, c.replied) > max(last.delivered, last.replied) {
			last = c
		}
	}
	return last
}

// namesNode reports whether the check's text mentions a node.
func (q *quoter) namesNode(node string) bool {
	return hasArgument(q.What, func(text string) bool { return text == node })
}
