package quote

import "6.824/labrpc/labtest/fault"

// handlerRule explains a check that names the server and the RPC whose handling was wrong. It
// begins at the reply of the server's last such call. If a server grants a vote that it should
// have refused, for example:
//
//	raft/1 handled RequestVote of raft/0:
//	  reply.Granted = true
//	  if args.LastIndex >= len(rf.log) {    // true
//
// In a sharded store, it also quotes how the replica group executed the last RPCs that moved the
// request's shard.
var handlerRule = rule{
	name: "handler",
	applies: func(q *quoter) bool {
		blamesClientOperation := q.BlamedReturnAt != 0 // a later rule explains such a failure
		return !q.OnlyWaits && q.Method != "" && !blamesClientOperation
	},
	quote:   (*quoter).quoteHandler,
	isFinal: true,
}

// quoteHandler implements [handlerRule].
func (q *quoter) quoteHandler() {
	c := q.namedCall()
	if c == nil || c.isBetweenPeers() || len(q.Fields) > 0 {
		q.quoteFindings(q.withFieldWrites(q.explainHandler(c)))
		return
	}
	// The call came from a client or another group, so analyze the server as a service built on
	// Raft.
	q.findRoles()
	// Fields is empty here. A check passes an empty but non-nil list to say that the server's
	// state is correct, and only the handler is wrong.
	if q.Fields != nil {
		q.quoteFindings(q.explainExecution(c), q.explainWakeup(c))
		return
	}

	// A move is an RPC that transfers a shard. Quote the last move that the group answered, and
	// the last one with a different method. Without shards, both are nil.
	q.addPreface(q.shardHistory(c))
	moves := q.movesOf(c, q.end())
	isAnswered := func(move *call) bool { return sameGroup(move.To, c.To) && move.reply != nil }
	lastMove := lastCall(moves, isAnswered)
	otherMove := lastCall(moves,
		func(move *call) bool { return isAnswered(move) && move.Method != lastMove.Method })
	q.quoteFindings(q.explainExecution(c), q.explainExecution(lastMove),
		q.explainExecution(otherMove))
}

// namedCall returns the call of q.Method that q.Server received or answered last, or nil. If the
// check's text names clients, only a call whose reply reached one of them counts.
func (q *quoter) namedCall() *call {
	namesClient := hasArgument(q.Description, fault.IsClient)
	latestEvent := func(c *call) int { return max(c.deliveredIndex, c.repliedIndex) }
	var last *call
	for _, c := range q.calls {
		if c.To != q.Server || c.Method != q.Method {
			continue
		}
		reachedClient := c.returnedIndex > 0 && q.namesNode(c.From)
		if namesClient && !reachedClient {
			continue
		}
		if last == nil || latestEvent(c) > latestEvent(last) {
			last = c
		}
	}
	return last
}

// namesNode reports whether the check's text mentions a node.
func (q *quoter) namesNode(node string) bool {
	return hasArgument(q.Description, func(text string) bool { return text == node })
}
