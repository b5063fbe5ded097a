package quote

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// stuckClientRule explains a liveness failure in which a client's operation has not returned. It
// follows the chain of waits: which server the client calls, why that server refuses or hangs, and
// which server that one calls in turn. It quotes only goroutines on that chain. If a shard stays
// frozen, for example:
//
//	client/0, in Get for 4s, has sent Get at least 28 times, and last got
//	  from g1/0: ErrWrongGroup
//	g1/0 handled Get of client/0:
//	  reply.Err = ErrWrongGroup
//	  if kv.frozen {       // true
//	  kv.frozen = true     // last write to frozen, in freeze
var stuckClientRule = rule{
	name:    "stuck client",
	applies: func(q *quoter) bool { return !q.OnlyWaits && q.Kind == contract.Liveness },
	quote:   (*quoter).quoteStuckClient,
}

// maxWaitChain is the largest number of waiters that the rule follows. A waiter is a client or a
// server that is still trying to get a request served. Each RPC that it sends for the request is a
// try.
const maxWaitChain = 3

// quoteStuckClient implements [stuckClientRule]. The last [waiter] of the chain is quoted first,
// since it is nearest to the cause. If no client is waiting, nothing is quoted.
func (q *quoter) quoteStuckClient() {
	waiters := q.findWaiters()
	if silent := q.silentCall(waiters); silent.exists() {
		q.quoteFindings(silent, q.contrastWait(silent.step))
		return
	}
	if len(waiters) == 0 || waiters[0].op == nil {
		return
	}
	q.findRoles()
	chain := q.waitChain(waiters)
	q.describeChain(chain)

	last := chain[len(chain)-1]
	c := q.furthestTry(last)
	findings := append(q.explainUnservedCall(c), q.retryLoop(last, c))
	if !c.handler.exists() || q.isHanging(c) {
		findings = append(findings, q.abandonedSend())
	}
	if len(chain) > 1 { // add the refusal that the previous waiter gets
		findings = append(findings, q.explainRefusal(q.furthestTry(chain[len(chain)-2])))
	}
	// A refusal may also follow from how a controller last moved the shard to the group.
	move := q.lastTransfer(c)
	if move != nil && move.caller.Op != nil && move.From != c.From {
		findings = append(findings, q.explainReaction(move), q.explainExecution(move))
	}
	// Background goroutines come after the findings for the stuck call's handler and caller.
	const pollersRank = 2
	findings = slices.Insert(findings, min(pollersRank, len(findings)), q.explainPollers(c)...)
	q.quoteFindings(findings...)
}

// silentCall returns a finding for a client's operation that has not returned, and for which no
// request has been under way for a while. It prefers the first waiter, if that is a client.
func (q *quoter) silentCall(waiters []waiter) finding {
	var op *stalls.Operation
	if len(waiters) > 0 {
		op = waiters[0].op
	}
	for _, last := range q.finalSteps {
		isOpen := last.Op != nil && !q.hasReturned(last.Op) && q.At-last.Op.At >= recentSpan
		if !isOpen || op != nil && last.Op != op {
			continue
		}
		isBusy := func(c *call) bool {
			isUnanswered := c.returnedIndex == 0 && !c.failed
			isRecent := q.age(c) < recentSpan || c.caller.exists() && q.At-c.caller.At < recentSpan
			return (isUnanswered || isRecent) && q.sendStep(c).Op == last.Op
		}
		if lastCall(q.requests, isBusy) != nil {
			return finding{}
		}
		return q.whereItIs(last, contract.Say("%s, in %s for %v, sends nothing, and was last here",
			last.node(), last.Op.Func, Round(q.At-last.Op.At)))
	}
	return finding{}
}

// waitChain returns the first waiter, then a waiter that may be blocking the first, and so on.
func (q *quoter) waitChain(waiters []waiter) []waiter {
	chain := []waiter{waiters[0]}
	for len(chain) < maxWaitChain {
		c := q.furthestTry(chain[len(chain)-1])
		waiters = slices.DeleteFunc(waiters, func(w waiter) bool { return w.From == c.From })
		next := slices.IndexFunc(waiters, func(w waiter) bool { return q.mayBlockCall(w, c) })
		if next < 0 {
			break
		}
		chain = append(chain, waiters[next])
	}
	return chain
}

// mayBlockCall reports whether a waiter may be why a call to a sharded store is stuck: the waiter
// is a server of the called group, or it is moving the shard of the call's key.
func (q *quoter) mayBlockCall(w waiter, c *call) bool {
	if !q.isSharded() || c.deliveredIndex == 0 {
		return false
	}
	movesShard := q.keyOf(c) != "" && q.movesShardOf(w.call, c)
	return movesShard || sameGroup(w.From, c.To)
}

// describeChain adds three things to the preface, the prose that precedes the quotes: the replies
// that each waiter received, the history of the last shard requested on the chain, and the
// uncommitted log entries of the group that the last waiter calls.
func (q *quoter) describeChain(chain []waiter) {
	lastShardCall := chain[0].call
	for _, w := range chain {
		q.describeWaiter(w)
		if c := q.furthestTry(w); q.shardsOf(c) != nil {
			lastShardCall = c
		}
	}
	q.addPreface(q.shardHistory(lastShardCall))
	leader := q.leaderOf(q.furthestTry(chain[len(chain)-1]).To)
	for _, backlog := range q.Backlogs {
		q.addPreface(backlog(leader))
	}
}

// retryLoop returns a finding for the loop in which w repeats the call c. It has only the send if
// c hangs and w made only a few tries, because w is then blocked rather than looping.
func (q *quoter) retryLoop(w waiter, c *call) finding {
	if q.isHanging(c) && len(w.tries) < recentTries {
		return q.explainSend(c).brief()
	}
	finished := lastCall(w.tries, func(try *call) bool { return try.caller.exists() })
	if !c.caller.exists() && finished != nil {
		c = finished
	}
	f := q.explainSend(c)
	decision := q.explainReaction(c).step
	f.related = []dep{
		{step: decision, pinned: true, isLeaf: decision.isCondition()},
		leaf(q.outermostLoop(w, f.step), rootDistance, contract.Say("the loop that retries")),
	}
	if c.caller.exists() {
		for _, s := range q.stepsAfterReply(c) { // Any of them might have ended the loop.
			if s.isDecision() && s.sameFunc(decision) {
				f.related = append(f.related, leaf(s, guardDistance, contract.Message{}))
			}
		}
	}
	q.addCallers(&f)
	return f
}

// outermostLoop returns the outermost loop around send that iterated during the recent tries of
// the same request.
func (q *quoter) outermostLoop(w waiter, send step) step {
	var loop step
	since := w.sentIndex
	for _, try := range slices.Backward(w.tries[max(0, len(w.tries)-recentTries):]) {
		if try.Method != w.Method || !slices.Equal(q.shardsOf(try), q.shardsOf(w.call)) {
			break
		}
		since = try.sentIndex
	}
	for s := range q.backFrom(send) {
		if s.index <= since || !s.is(stalls.Loop) {
			continue
		}
		encloses := s.sameFunc(loop) && s.Line < loop.Line
		isInOperation := !s.sameFunc(loop) && w.op != nil && s.Func == w.op.Func
		if !loop.exists() || encloses || isInOperation {
			loop = s
		}
	}
	return loop
}
