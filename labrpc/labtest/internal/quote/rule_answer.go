package quote

import (
	"cmp"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
)

// answerRule explains a safety check that does not identify a faulty request, handler or field.
// Such a check is assumed to be about the answer that a client just received. The rule begins at
// that reply, and follows its value back to the write that stored it. If a Get returns a value
// that a snapshot has overwritten, for example:
//
//	kv/0 wrote data:
//	  kv.data = snapshot.Data            // in restore
//	kv/0 handled Get of client/0:
//	  reply.Value = kv.data[args.Key]
//
// wrongvalue.go has the cases of a replicated store.
var answerRule = rule{
	name: "answer",
	applies: func(q *quoter) bool {
		if q.Fields != nil { // fieldRule found no write, so these are fields of a reply
			return len(q.requests) > 0 && q.Kind != contract.Space
		}
		return q.Kind == contract.Safety
	},
	quote: (*quoter).quoteAnswer,
}

// An answer is the result of the client operation that the failed check rejected.
type answer struct {
	call   *call   // the RPC that brought the answer, or nil
	result finding // how the client's code then returned to the test
	// isEarlierWrite means that call is a write which the check blames for what a later read saw.
	isEarlierWrite bool
}

// quoteAnswer implements [answerRule].
func (q *quoter) quoteAnswer() {
	a := q.findAnswer()
	c := a.call
	hasHandler := c != nil && c.handler.exists()
	switch {
	case fault.IsClient(q.Server): // the check blames the clerk
		q.findRoles()
		q.quoteFindings(a.result, q.explainExecution(c).brief())
	case q.storingRequest(c) != nil:
		store := q.storingRequest(c)
		q.quoteFindings(finding{step: q.applicationSendStep(store), heading: contract.Say(
			"%s stored the value that %s read", store.From, c.From)})
	case hasHandler && !fault.IsClient(c.From): // a server acted on the reply
		q.quoteFindings(q.explainHandler(c), a.result)
	case hasHandler && a.isEarlierWrite:
		q.quoteFindings(q.traceWrongValue(q.lastReadOfKey(c), c)...)
	case hasHandler:
		q.quoteFindings(q.traceWrongValue(c, nil)...)
	case a.result.exists():
		q.findRoles()
		q.quoteFindings(a.result)
	case q.Server != "" || q.Reporter != "":
		q.quoteLastWrites(cmp.Or(q.Server, q.Reporter))
	default:
		q.quoteMissingAnswer()
	}
}

// quoteMissingAnswer handles a failure without any answer. If a client is still waiting, it treats
// the failure as a liveness failure, since Safety is merely the default kind of a check.
func (q *quoter) quoteMissingAnswer() {
	q.quoteStuckClient()
	clientHangs := slices.ContainsFunc(q.requests,
		func(c *call) bool { return fault.IsClient(c.From) && q.isHanging(c) })
	if len(q.quotedSteps) == 0 && clientHangs {
		q.quoteFindings(q.explainNoProgress()...)
	}
}

// findAnswer returns the answer of the operation that the check blames, or else the answer that
// arrived at the time of the failure.
func (q *quoter) findAnswer() answer {
	a := answer{call: q.callReturningAt(q.At)}
	at := q.At
	if blamed := q.callReturningAt(q.BlamedReturnAt); blamed != nil && blamed != a.call {
		a = answer{call: blamed, isEarlierWrite: true}
		at = q.BlamedReturnAt
	}
	last := first(q.between(q.indexRangeAt(at)), func(s step) bool {
		isByCaller := a.call != nil && s.Owner == a.call.caller.Owner
		if s.Task != q.Task && !isByCaller {
			return false
		}
		// After an earlier operation, the client may already have begun its next one.
		return !a.isEarlierWrite || s.isReturn()
	})
	a.result = q.returnToTest(last)

	if entry := q.entryOf(last); a.call == nil && entry.exists() { // the clerk returned later
		a.call = lastCall(q.calls, func(c *call) bool {
			isSameClient := c.From == last.node() || c.caller.Task == last.Task
			return isSameClient && fault.IsClient(c.From) && c.returnedIndex > entry.index
		})
	}
	return a
}

// callReturningAt returns the last call that returned at the given time, either to a client or to
// the goroutine that ran the check, or nil.
func (q *quoter) callReturningAt(at time.Duration) *call {
	return lastCall(q.calls, func(c *call) bool {
		if c.returnedIndex == 0 || q.steps[c.returnedIndex].At != at {
			return false
		}
		isByChecker := c.caller.exists() && c.caller.Task == q.Task
		return isByChecker || fault.IsClient(c.From)
	})
}

// returnToTest returns a finding for the last step that a client's code ran. If that step returns
// through all its callers, the heading names the outermost function.
func (j *journal) returnToTest(last step) finding {
	f := finding{step: last, heading: contract.Say("%s ran", last.node())}
	if !last.isReturn() || last.Calls != "" { // a return that makes a call may not have finished
		return f
	}
	outermost := last
	for site := range j.callers(last) {
		if !site.isReturn() {
			return f
		}
		outermost = site
	}
	f.heading = contract.Say("%s returned from %s", last.node(), outermost.Func)
	return f
}

// storingRequest returns the request that stored the value returned by read, provided that the
// server is mere storage, such as the store of configurations. The writer computed that value, so
// the writer is at fault. read and the result may be nil.
func (q *quoter) storingRequest(read *call) *call {
	if read == nil || q.replyValue(read) == "" {
		return nil
	}
	isOnlyStorage := !read.handler.exists() || q.isRoutine(read)
	if !isOnlyStorage {
		return nil
	}
	return lastCall(q.calls, func(c *call) bool {
		if c.deliveredIndex > read.repliedIndex || !sameGroup(c.To, read.To) ||
			c.isBetweenPeers() {
			return false
		}
		storesValue := q.keyOf(c) == q.keyOf(read) && q.requestValue(c) == q.replyValue(read)
		return storesValue && !q.isRejectedPut(c) && q.sendStep(c).exists()
	})
}

// applicationSendStep is like [journal.sendStep], but if a clerk in another package sent the call,
// it returns the line that called that clerk.
func (j *journal) applicationSendStep(c *call) step {
	send := j.sendStep(c)
	site := first(j.callers(send), func(s step) bool { return s.Package != send.Package })
	if send.isRPC() && site.exists() {
		return site
	}
	return send
}

// lastReadOfKey returns the last completed read of a write's key, or else the write itself.
func (j *journal) lastReadOfKey(write *call) *call {
	read := lastCall(j.requests, func(c *call) bool {
		readsKey := j.keyOf(c) == j.keyOf(write) && j.requestValue(c) == ""
		return readsKey && c.returnedIndex > 0 && j.isFinalTry(c)
	})
	if read == nil {
		return write
	}
	return read
}

// quoteLastWrites quotes what a node changed at the time of the failure. If the node changed
// nothing then, its last steps are not the cause, and nothing is quoted.
func (q *quoter) quoteLastWrites(node string) {
	steps := slices.DeleteFunc(slices.Collect(q.between(q.indexRangeAt(q.At))),
		func(s step) bool { return s.node() != node })
	f := writesAmong(steps)
	f.heading = contract.Say("%s ran", node)
	q.quoteFindings(f)
}
