package quote

import (
	"cmp"
	"iter"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// This file links a service's RPC handler to the applier's execution of the same operation. The
// link is the hand-off: the step by which the applier passes the result to the handler. See [roles]
// for these terms.

// handlerSteps yields the steps of a call's handler outside of Raft, the latest first.
func (j *journal) handlerSteps(c *call) iter.Seq[step] {
	return func(yield func(step) bool) {
		for s := range j.backFrom(j.finalStepOf[c.handler.Task]) {
			if s.index < c.deliveredIndex {
				return
			}
			if !j.inRaft(s) && !yield(s) {
				return
			}
		}
	}
}

// handOff returns the hand-off of a call. That is a channel send or close, a return from the
// service's DoOp method, a write to a variable that the handler then read, or a write to the reply
// itself.
func (j *journal) handOff(c *call) step {
	var write step
	seen := map[*stalls.Note]bool{}
	for s := range j.handlerSteps(c) {
		if seen[s.Note] { // if the handler polls, only the last iteration counts
			continue
		}
		seen[s.Note] = true

		source := cmp.Or(j.matchingSend(s), j.submitResult(s))
		if !j.isApplierStepFor(source, c) { // a third goroutine may relay the results
			source = j.matchingSend(first(j.backFrom(source), step.isResume))
		}
		if j.isApplierStepFor(source, c) {
			return source
		}
		if !write.exists() && !s.isWrite() {
			write = j.applierWriteSeenBy(s, c)
		}
	}
	if write.exists() || first(j.handlerSteps(c), step.isReplyWrite).exists() {
		return write
	}
	from, _ := j.indexRangeAt(j.steps[c.repliedIndex].At)
	return j.preferSameKey(c, func(match func(step) bool) step {
		return first(j.between(from, c.repliedIndex),
			func(s step) bool { return s.isReplyWrite() && j.isApplierStepFor(s, c) && match(s) })
	})
}

// preferSameKey searches for an applier's step that served a call. The applier may have executed
// several entries at once, so it first tries only the entries that used the call's key. search
// must return a step that satisfies match, or the zero step.
func (j *journal) preferSameKey(c *call, search func(match func(step) bool) step) step {
	key := j.keyOf(c)
	withKey := search(func(s step) bool {
		return slices.ContainsFunc(j.applyIteration(s),
			func(other step) bool { return other.usesKey(key) })
	})
	if withKey.exists() {
		return withKey
	}
	return search(func(step) bool { return true })
}

// isApplierStepFor reports whether the applier of a call's server ran s after the call arrived.
func (j *journal) isApplierStepFor(s step, c *call) bool {
	return s.index > c.deliveredIndex && j.appliers[s.Task] && s.Owner == c.handler.Owner
}

// applierWriteSeenBy returns a write that the applier made during a call, to a field or a captured
// variable that is used by read, a step of the handler.
func (j *journal) applierWriteSeenBy(read step, c *call) step {
	for _, v := range read.reads() {
		if v.Scope == stalls.LocalScope {
			continue
		}
		write := j.preferSameKey(c, func(match func(step) bool) step {
			return j.lastTargeting(v, read.index, func(s step) bool {
				isShared := s.isWrite() || s.writesCaptured()
				return isShared && j.isApplierStepFor(s, c) && j.mayBeSameElement(s, read, v) &&
					match(s)
			})
		})
		if write.exists() {
			return write
		}
	}
	return step{}
}

// applyIteration returns the steps of the iteration of the applier's loop that contains the step
// during, the latest first. One iteration normally applies one log entry. It omits steps in Raft.
func (j *journal) applyIteration(during step) []step {
	startsIteration := func(s step) bool {
		previous := j.prev(s)
		endsSend := previous.isChannelSend() && previous.What != "close"
		endsReceive := s.isResume() && !endsSend
		return !j.inRaft(s) && (endsReceive || j.isExternalEntry(s))
	}
	last := during
	for s := range j.after(during) {
		if startsIteration(s) {
			break
		}
		last = s
	}
	var steps []step
	for s := range j.backFrom(last) {
		if !j.inRaft(s) {
			steps = append(steps, s)
		}
		if startsIteration(s) {
			break
		}
	}
	return steps
}

// explainWakeup returns a finding for the line at which a handler stopped waiting, with the
// hand-off and the conditions under which the handler accepted the result.
func (j *journal) explainWakeup(c *call) finding {
	handOff := j.handOff(c)
	f := finding{step: first(j.handlerSteps(c), step.isResume), heading: contract.Say(
		"%s stopped waiting for %s of %s", c.To, shortMethod(c.Method), c.From)}
	f.pin(handOff, 0)
	for s := range j.handlerSteps(c) {
		checksResult := s.index > f.index && s.isCondition()
		if checksResult || s.isReplyWrite() {
			f.pin(s, guardDistance)
		}
	}
	for _, s := range j.applyIteration(handOff) {
		if s.guards(handOff) && !s.mentions(bookkeepingNames) {
			f.pin(s, guardDistance)
		}
	}
	return f
}
