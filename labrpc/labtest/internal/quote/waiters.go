package quote

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/stalls"
)

// This file finds the clients and servers that are still waiting at the end of a run, and
// describes the replies they received. A sender repeats a request until it succeeds, and each of
// these RPCs is called a try.

const (
	// recentTries is the number of a waiter's latest tries that are examined. It covers two rounds
	// over five servers.
	recentTries = 10
	// slowOperation is how long a client's operation must have run for the client to be a waiter.
	slowOperation = 250 * time.Millisecond
)

// A waiter is a client whose operation has not returned, or a server that keeps repeating a
// request to another group.
type waiter struct {
	*call                   // the last try
	tries []*call           // all tries, in order
	op    *stalls.Operation // nil for a server
}

// findWaiters returns the waiters, the most relevant first: clients before servers, then those
// that the check names, then those whose server is up, then those that began earliest.
func (q *quoter) findWaiters() []waiter {
	// A client does one thing at a time. A server may repeat several requests in parallel.
	type stream struct {
		from, group, method string
		requestSum          uint64
	}
	streams := map[stream][]*call{}
	for _, c := range q.requests {
		id := stream{from: c.From}
		if !fault.IsClient(c.From) {
			id = stream{from: c.From, group: groupOf(c.To), method: c.Method, requestSum: c.Sum}
		}
		streams[id] = append(streams[id], c)
	}

	var waiters []waiter
	for _, calls := range streams {
		if tries, op := q.pendingTries(calls); len(tries) > 0 {
			waiters = append(waiters, waiter{call: tries[len(tries)-1], tries: tries, op: op})
		}
	}
	slices.SortFunc(waiters, func(a, b waiter) int {
		return cmp.Or(
			trueFirst(a.op != nil, b.op != nil),
			trueFirst(q.namesNode(a.From), q.namesNode(b.From)),
			trueFirst(!q.isDown(a.To), !q.isDown(b.To)),
			cmp.Compare(a.tries[0].sentIndex, b.tries[0].sentIndex))
	})
	return waiters
}

// trueFirst is a comparison function that orders true before false.
func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// pendingTries examines calls, a non-empty list of calls from one sender. If the sender is still
// waiting for a request to succeed, pendingTries returns the tries of that request. If the sender
// is a client, it also returns the operation in progress.
func (q *quoter) pendingTries(calls []*call) ([]*call, *stalls.Operation) {
	last := calls[len(calls)-1]
	send := q.sendStep(last)
	if !send.exists() && len(calls) > 1 { // the sending code may be uninstrumented
		send = calls[len(calls)-2].caller
	}
	if !send.exists() || !send.Owner.Alive() {
		return nil, nil
	}
	if op := send.Op; op != nil && !q.hasReturned(op) && q.At-op.At >= slowOperation {
		return q.triesOf(op, calls), op
	}
	keepsRepeating := q.age(last) < recentSpan && q.age(calls[0])-q.age(last) >= stuckThreshold
	isStuck := keepsRepeating || q.isHanging(last)
	if isStuck && !fault.IsClient(last.From) {
		return q.withoutPolling(calls), nil
	}
	return nil, nil
}

// triesOf returns the calls of an operation. It omits routine polling, such as for the current
// configuration, unless the client has recently done nothing else.
func (q *quoter) triesOf(op *stalls.Operation, calls []*call) []*call {
	calls = slices.DeleteFunc(calls, func(c *call) bool { return !q.sentAfterStartOf(c, op) })
	tries := q.withoutPolling(calls)
	if len(tries) == 0 {
		return calls
	}
	if last := tries[len(tries)-1]; last.returnedIndex > 0 && q.age(last) > recentSpan {
		return calls
	}
	return tries
}

// withoutPolling returns a copy of calls without the calls to polled groups. A group counts as
// polled if any of the calls to it is routine, that is, a call that a healthy system repeats
// forever. Hanging calls are always kept.
func (q *quoter) withoutPolling(calls []*call) []*call {
	isPolled := map[string]bool{}
	for _, c := range calls {
		if group := groupOf(c.To); !isPolled[group] && q.isRoutine(c) {
			isPolled[group] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(calls),
		func(c *call) bool { return isPolled[groupOf(c.To)] && !q.isHanging(c) })
}

// age returns how long before the failure a call was sent.
func (q *quoter) age(c *call) time.Duration { return q.At - q.steps[c.sentIndex].At }

// isDown reports whether a server's latest process has crashed.
func (j *journal) isDown(server string) bool {
	last := first(slices.Values(j.finalSteps),
		func(s step) bool { return s.node() == server && !s.AfterCrash })
	return last.exists() && !last.Owner.Alive()
}

// leaderOf returns the latest leader of the group to which server belongs. Only a leader sends its
// peers RPCs other than vote requests. If there was no such RPC, leaderOf returns server.
func (j *journal) leaderOf(server string) string {
	c := lastCall(j.calls, func(c *call) bool {
		isVoteRequest := strings.Contains(c.Method, "Vote")
		return c.isBetweenPeers() && sameGroup(c.To, server) && !isVoteRequest
	})
	if c == nil {
		return server
	}
	return c.From
}

// progressOf scores how far a server got with a call. There are three classes of handlers, from
// the highest score to the lowest: those that are still blocked, those that replied after waiting,
// and those that replied at once. In the last two classes, each distinct executed line adds one
// point.
func (q *quoter) progressOf(c *call) int {
	const classWeight = 1000 // exceeds the number of lines in any handler
	if q.isHanging(c) {
		return 2 * classWeight
	}
	lines := map[*stalls.Note]bool{}
	for s := range q.handlerSteps(c) {
		lines[s.Note] = true
	}
	if q.handlerWaited(c) {
		return classWeight + len(lines)
	}
	return len(lines)
}

// currentTries returns the tries of w that have the same method and destination group as w's last
// try.
func (w waiter) currentTries() []*call {
	return slices.DeleteFunc(slices.Clone(w.tries),
		func(c *call) bool { return c.Method != w.Method || !sameGroup(c.To, w.To) })
}

// lastTryPerServer returns a waiter's last try at each server, sorted by server. It prefers a try
// whose outcome is known to one that was just sent.
func (q *quoter) lastTryPerServer(w waiter) []*call {
	tries := w.currentTries()
	latest := map[string]*call{}
	for _, c := range tries[max(0, len(tries)-recentTries):] {
		hasOutcome := c.failed || c.returnedIndex > 0 || q.age(c) >= stuckThreshold
		if latest[c.To] == nil || hasOutcome {
			latest[c.To] = c
		}
	}
	return slices.SortedFunc(maps.Values(latest),
		func(a, b *call) int { return cmp.Compare(a.To, b.To) })
}

// furthestTry returns the recent try whose handler made the most progress. Ties go to the leader,
// then to the latest.
func (q *quoter) furthestTry(w waiter) *call {
	leader := q.leaderOf(w.To)
	return slices.MinFunc(q.lastTryPerServer(w), func(a, b *call) int {
		return cmp.Or(
			cmp.Compare(q.progressOf(b), q.progressOf(a)),
			trueFirst(a.To == leader, b.To == leader),
			cmp.Compare(b.sentIndex, a.sentIndex))
	})
}

// describeWaiter adds rows such as these to the preface:
//
//	client/0, in Get for 4s, has sent Get at least 28 times, and last got
//	  from g1/0, g1/2: ErrWrongLeader
//	  from g1/1: no reply (the server is down)
func (q *quoter) describeWaiter(w waiter) {
	who := contract.Verbatim(w.From)
	if w.op != nil {
		who = contract.Say("%s, in %s for %v,", w.From, w.op.Func, Round(q.At-w.op.At))
	}
	method := shortMethod(w.Method)
	isNetworkDuplicate := func(c *call) bool { return c.Copy > 0 }
	originals := slices.DeleteFunc(w.currentTries(), isNetworkDuplicate)
	if len(originals) <= 1 {
		q.addPreface(contract.Say("%s has sent %s, and got", who, method))
	} else {
		q.addPreface(contract.Say("%s has sent %s at least %d times, and last got", who, method,
			len(originals)))
	}

	var outcomes []contract.Message
	servers := map[string][]contract.Message{} // keyed by the text of the outcome
	for _, c := range q.lastTryPerServer(w) {
		outcome := q.describeOutcome(c)
		text := outcome.String()
		if servers[text] == nil {
			outcomes = append(outcomes, outcome)
		}
		servers[text] = append(servers[text], contract.Verbatim(c.To))
	}
	for _, outcome := range outcomes {
		names := contract.Join(", ", servers[outcome.String()]...)
		q.addPreface(contract.Say("  from %s: %s", names, outcome))
	}
}

// describeOutcome summarizes a call's reply, or says why there is none.
func (q *quoter) describeOutcome(c *call) contract.Message {
	switch {
	case c.returnedIndex > 0:
		return q.summarizeReply(c)
	case q.isDown(c.To):
		return contract.Say("no reply (the server is down)")
	case q.isHanging(c):
		return contract.Say("no reply (the handler has not returned)")
	}
	return contract.Say("no reply")
}
