package quote

import (
	"cmp"
	"iter"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// In a service built on Raft, an RPC handler submits an operation and waits. Another goroutine,
// the applier, executes the operation once it is committed. This file links the two goroutines by
// finding the hand-off: the step (executed line) at which the applier passes the result to the
// handler.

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
	// The handler never wrote the reply, so look for the applier's write to the reply.
	from, _ := j.indexRangeAt(j.steps[c.repliedIndex].At)
	return j.preferSameKey(c, func(match func(step) bool) step {
		return first(j.between(from, c.repliedIndex),
			func(s step) bool { return s.isReplyWrite() && j.isApplierStepFor(s, c) && match(s) })
	})
}

// preferSameKey calls search up to twice to find a step of the applier that served c. The applier
// may have executed several log entries at once, so the first search accepts only steps of an
// entry that used c's key. If that fails, the second search accepts any step. search must return a
// step that satisfies match, or the zero step.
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

// applierWriteSeenBy returns a write by the applier whose value was seen by read, a step of c's
// handler. It considers only writes to fields and captured variables, made after c arrived.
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

// applyIteration returns the steps of one iteration of the applier's loop, the latest first,
// without the steps inside Raft. member is any step of that iteration. An iteration normally
// applies one log entry. It starts when the applier finishes a receive, or when a library calls
// into the service.
func (j *journal) applyIteration(member step) []step {
	startsIteration := func(s step) bool {
		previous := j.prev(s)
		endsSend := previous.isChannelSend() && previous.opName() != "close"
		endsReceive := s.isResume() && !endsSend
		return !j.inRaft(s) && (endsReceive || j.isExternalEntry(s))
	}
	last := member
	for s := range j.after(member) {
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
	f.pin(handOff, rootDistance)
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
