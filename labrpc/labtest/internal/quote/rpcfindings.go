package quote

import (
	"cmp"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/stalls"
)

// This file builds findings for the three stages of an RPC: the sending, the handling, and the
// caller's reaction to the reply. A finding is a step (an executed line) that a report should
// quote, together with related steps. A related step with a lower distance is more likely to be
// quoted.

// explainSend returns a finding for the line that sent a call from a client or to another group.
func (j *journal) explainSend(c *call) finding {
	return finding{step: j.sendStep(c),
		heading: contract.Say("%s sent %s", c.From, shortMethod(c.Method))}
}

func handledHeading(c *call) contract.Message {
	return contract.Say("%s handled %s of %s", c.To, shortMethod(c.Method), c.From)
}

// explainHandler returns a finding for how a server handled the call c, which may be nil. The
// headline (the quote's first line) is the last write to the reply, or a later condition that
// skipped such a write. Among the writes after the last decision, it prefers one of a constant.
// Otherwise the headline is the last write to the state, or else the last condition.
// If the server executes its requests through Raft, use [journal.explainExecution] instead.
func (q *quoter) explainHandler(c *call) finding {
	if c == nil || !c.handler.exists() {
		return finding{}
	}
	steps, end := q.stepsServing(c)
	f := finding{heading: handledHeading(c), end: end}
	checkNamesFields := q.Fields != nil // if so, other writes and decisions are irrelevant
	mayLackWrite := !checkNamesFields || q.Kind == contract.Liveness
	var replyWrite, stateWrite, decision step
	for _, s := range steps {
		decidesReply := mayLackWrite && slices.Contains(s.targets(), stalls.AnyReply)
		switch {
		case decidesReply && !replyWrite.exists():
			replyWrite = s
		case s.isReplyWrite():
			// "reply.Granted = true" says more than a "reply.Term = rf.term" that follows it.
			isVerdict := len(s.reads()) == 0 && s.Calls == "" && !decision.exists()
			if isVerdict && replyWrite.isReplyWrite() && len(replyWrite.reads()) > 0 {
				replyWrite = s
			}
			setIfEmpty(&replyWrite, s)
			f.addRelated(s, localDistance)
		case s.isWrite() && !checkNamesFields:
			setIfEmpty(&stateWrite, s)
			f.addRelated(s, initDistance)
		case s.isDecision() && !decision.exists():
			decision = s
			if !checkNamesFields {
				f.addRelated(s, guardDistance)
			}
		}
	}
	f.step = cmp.Or(replyWrite, stateWrite, decision, end)
	return f
}

// stepsServing returns the steps that served the call c, the latest first, with only the last
// execution of each line. These are normally the handler's steps. If another goroutine wrote the
// reply, they are instead all steps that the server ran in the handler's package at the time of
// the reply. end is always the handler's own last step.
func (j *journal) stepsServing(c *call) (steps []step, end step) {
	from, to := j.indexRangeAt(j.steps[max(c.deliveredIndex, c.repliedIndex)].At)
	from = max(from, c.deliveredIndex)
	if c.repliedIndex > 0 {
		to = c.repliedIndex
	}
	inPackage := func(s step) bool {
		return s.Owner == c.handler.Owner && s.Package == c.handler.Package
	}
	inHandler := func(s step) bool { return inPackage(s) && s.Task == c.handler.Task }
	end = first(j.between(c.deliveredIndex, to), inHandler)

	serves := inPackage
	if first(j.backFrom(end), step.isReplyWrite).exists() {
		serves = inHandler
		from = c.deliveredIndex
	}
	seen := map[*stalls.Note]bool{}
	for s := range j.between(from, to) {
		if serves(s) && !seen[s.Note] {
			seen[s.Note] = true
			steps = append(steps, s)
		}
	}
	return steps, end
}

// hangingHandler returns a finding for the line at which a call's handler is blocked.
func (j *journal) hangingHandler(c *call) finding {
	last := first(j.handlerSteps(c), func(s step) bool { return !s.isReturn() })
	f := finding{step: first(j.handlerSteps(c), step.isWait), heading: contract.Say(
		"%s has not answered %s of %s, and got this far", c.To, shortMethod(c.Method), c.From)}
	setIfEmpty(&f.step, last)
	f.pin(last, rootDistance)
	j.addCallers(&f)
	return f
}

// explainReaction returns a finding for what the caller did with a call's reply or failure. The
// headline is its last write, or else its last decision. A service's client only decides whether
// to retry, so its writes are ignored.
func (j *journal) explainReaction(c *call) finding {
	if !c.caller.exists() {
		return finding{}
	}
	method := shortMethod(c.Method)
	f := finding{heading: contract.Say("%s took the reply of %s to %s", c.From, c.To, method)}
	if c.returnedIndex == 0 {
		f.heading = contract.Say("%s got no reply from %s to %s", c.From, c.To, method)
	}
	ignoresWrites := j.analyzesService && fault.IsClient(c.From)
	decision := c.caller
	for _, s := range j.stepsAfterReply(c) {
		if s.isWrite() && !ignoresWrites && len(f.related) < maxRoots {
			f.step = s
			f.addRelated(s, fieldDistance)
		} else if s.isDecision() {
			decision = s
		}
	}
	setIfEmpty(&f.step, decision)
	f.addRelated(decision, localDistance)
	f.addRelated(first(j.backFrom(c.caller), step.isRPC), localDistance)
	return f
}

// stepsAfterReply returns, in order, the steps that the calling node ran in the caller's package
// at the virtual time when c returned. The list ends before the next RPC or retry.
func (j *journal) stepsAfterReply(c *call) []step {
	var steps []step
	_, to := j.indexRangeAt(c.caller.At)
	for i := c.caller.index; i < to; i++ {
		s := j.at(i)
		inPackage := s.Owner == c.caller.Owner && s.Package == c.caller.Package
		servesOtherPeer := s.Task != c.caller.Task && c.isBetweenPeers()
		if !inPackage || servesOtherPeer {
			continue
		}
		startsNextTry := j.analyzesService && (s.is(stalls.Loop) || j.isExternalEntry(s))
		if s.isRPC() || startsNextTry {
			break
		}
		steps = append(steps, s)
	}
	return steps
}
