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
// For a replicated store, wrongvalue.go also looks for a lost or repeated write.
var answerRule = rule{
	name: "answer",
	applies: func(q *quoter) bool {
		// The check names fields, but fieldRule, which runs earlier, found no write to them in a
		// server's state. So they must be fields of a reply.
		if q.Fields != nil {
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
	// isEarlierWrite means that call is not the latest operation, but an earlier write. The check
	// blames that write for the wrong result of a later read.
	isEarlierWrite bool
}

// quoteAnswer implements [answerRule].
func (q *quoter) quoteAnswer() {
	a := q.findAnswer()
	c := a.call
	hasHandler := c != nil && c.handler.exists()
	switch {
	case fault.IsClient(q.Server): // the check blames the clerk (the client library)
		q.findRoles()
		findings := []finding{a.result, q.explainExecution(c).brief()}
		if c != nil && q.firstTry(c) != c { // The clerk may have misjudged that try.
			findings = append(findings, q.explainReaction(q.firstTry(c)).brief())
		}
		q.quoteFindings(findings...)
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
	}
	if c == nil && q.BlamedReturnAt > 0 && len(q.quotedSteps) == 0 {
		q.addPreface(contract.Say("no reply can be quoted: none arrived when the check failed"))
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
		return !a.isEarlierWrite || s.isReturn() && s.Op == q.sendStep(a.call).Op
	})
	a.result = q.returnToTest(last)

	// If no RPC returned at that time, the clerk may have returned some time after its last reply.
	// Use that reply.
	if entry := q.entryOf(last); a.call == nil && entry.exists() {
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

// returnToTest returns a finding for last, the final step of a client's code. If last is a return
// statement, and every caller on the stack is also in a return statement, the heading says that
// the outermost function returned.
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

// writesAmong returns a finding, without a heading, for the writes among steps. The steps must be
// ordered latest first, and the latest write becomes the first quoted line.
func writesAmong(steps []step) finding {
	var f finding
	for _, s := range steps {
		if s.changesState() && len(f.related) < maxRoots {
			setIfEmpty(&f.step, s)
			f.addRelated(s, fieldDistance+len(f.related)) // earlier writes rank slightly lower
		}
	}
	return f
}
