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
			if s.index < c.delivered {
				return
			}
			if !j.inRaft(s) && !yield(s) {
				return
			}
		}
	}
}

// handOff returns the hand-off of a call. That is a send on a channel or its close, a return from
// DoOp, a write to a variable that the handler then read, or a write to the reply itself.
func (j *journal) handOff(c *call) step {
	var write step
	seen := map[*stalls.Note]bool{}
	for s := range j.handlerSteps(c) {
		if seen[s.Note] { // of a handler that polls, only the last iteration counts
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
	from, _ := j.instant(j.steps[c.replied].At)
	return first(j.between(from, c.replied),
		func(s step) bool { return s.isReplyWrite() && j.isApplierStepFor(s, c) })
}

// isApplierStepFor reports whether the applier of a call's server ran s after the call arrived.
func (j *journal) isApplierStepFor(s step, c *call) bool {
	return s.index > c.delivered && j.appliers[s.Task] && s.Owner == c.handler.Owner
}

// applierWriteSeenBy returns a write that the applier made during a call, to a field that the
// handler's step read uses.
func (j *journal) applierWriteSeenBy(read step, c *call) step {
	key := j.keyOf(c)
	for _, field := range read.reads() {
		isCandidate := func(s step) bool {
			return j.isApplierStepFor(s, c) && s.isWrite() && j.maySameElement(s, read, field)
		}
		// The applier may have gone on to other entries, so prefer an entry with the call's key.
		withKey := j.lastTargeting(field, read.index, func(s step) bool {
			return isCandidate(s) && slices.ContainsFunc(j.applyIteration(s),
				func(other step) bool { return other.usesKey(key) })
		})
		if withKey.exists() {
			return withKey
		}
		if write := j.lastTargeting(field, read.index, isCandidate); write.exists() {
			return write
		}
	}
	return step{}
}

// applyIteration returns the applier's steps for the log entry during which it ran the given step,
// the latest first. It omits steps in Raft.
func (j *journal) applyIteration(during step) []step {
	startsIteration := func(s step) bool {
		endsReceive := s.isResume() && !j.prev(s).isChannelSend()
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

// endOfWait returns a finding for how a handler stopped waiting, and accepted a result as its own.
func (j *journal) endOfWait(c *call) finding {
	handOff := j.handOff(c)
	f := finding{step: first(j.handlerSteps(c), step.isResume), heading: contract.Say(
		"%s stopped waiting for %s of %s", c.To, shortMethod(c.Method), c.From)}
	f.pin(handOff, 0)
	for s := range j.handlerSteps(c) {
		checksResult := s.index > f.index && s.isCondition()
		if checksResult || s.isReplyWrite() {
			f.pin(s, toGuard)
		}
	}
	for _, s := range j.applyIteration(handOff) {
		if s.guards(handOff) && !s.mentions(bookkeepingNames) {
			f.pin(s, toGuard)
		}
	}
	return f
}
