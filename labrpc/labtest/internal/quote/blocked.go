package quote

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/stalls"
)

// This file finds goroutines that are blocked although they should have continued. Most goroutines
// of a healthy server are blocked too, so a wait is quoted only if there is evidence that it
// should have ended.

// blockedGoroutines returns a finding for each line at which a server's goroutine is wrongly
// blocked. The oldest wait comes first, since the others may be its consequences. The last
// findings, which may be empty, cover killed servers and the function named by the failed check.
func (q *quoter) blockedGoroutines() []finding {
	// Each goroutine costs a search of the journal, and thousands may have leaked.
	const maxExaminedPerLine = 16
	examined := map[*stalls.Note]int{}
	reported := map[*stalls.Note]bool{}
	var findings []finding
	for _, s := range slices.Backward(q.finalSteps) {
		isLongWait := s.isWait() && q.At-s.At >= stuckThreshold
		isOnLiveServer := s.Owner.Alive() && !fault.IsClient(s.node())
		isLineDone := reported[s.Note] || examined[s.Note] == maxExaminedPerLine
		if !isLongWait || !isOnLiveServer || isLineDone {
			continue
		}
		examined[s.Note]++
		if f := q.examineWait(s); f.exists() {
			findings = append(findings, f)
			reported[s.Note] = true
		}
	}
	inFunc := q.blockedInFunc()
	return append(findings, q.blockedAfterKill(), inFunc, q.contrastWait(inFunc.step))
}

// examineWait returns a finding if a long wait is a send without a receiver, or a missed wake-up.
func (q *quoter) examineWait(wait step) finding {
	if wait.opName() == "a send" && !q.isAbandonedReply(wait) {
		return finding{step: wait,
			heading: contract.Say("nobody has received what %s began to send", wait.node())}
	}
	if !q.isOnServer(wait) {
		return finding{}
	}
	return q.missedWakeup(wait)
}

// isAbandonedReply reports whether a blocked channel send only forwards the reply to an RPC. That
// is assumed if the goroutine is not a handler, made exactly one RPC, and waited nowhere else.
// Such a send blocks harmlessly once the receiver stops listening, for example after collecting a
// majority of votes.
func (j *journal) isAbandonedReply(send step) bool {
	rpcs := 0
	for s := range j.before(send) {
		if s.Task != send.Task || s.Note == send.Note {
			continue
		}
		if s.Handler || s.isWait() {
			return false
		}
		if s.isRPC() {
			rpcs++
		}
	}
	return rpcs == 1
}

// missedWakeup returns a finding if the goroutine blocked at wait should have been woken. It
// recognizes two cases. In the first, the signal came just before the goroutine began to wait. In
// the second, the goroutine waits on a condition variable, and is still blocked long after a write
// to a field that its condition reads.
func (q *quoter) missedWakeup(wait step) finding {
	guard := first(q.before(wait), func(s step) bool { return s.guards(wait) })
	if signal := q.earlySignal(wait, guard); signal.exists() {
		f := finding{step: wait, heading: contract.Say(
			"%s still waits here, and was last signalled before the wait", wait.node())}
		f.pin(signal, rootDistance)
		return f
	}
	if !guard.exists() || wait.opName() != "Wait" || q.leadsToRPC(wait) {
		return finding{}
	}
	for _, field := range guard.reads() {
		write := q.lastTargeting(field, q.end(), func(s step) bool {
			return s.Owner == wait.Owner && s.changesState() && q.At-s.At > stuckThreshold
		})
		if write.index > wait.index {
			f := finding{step: wait, heading: contract.Say(
				"%s has written %s since it began to wait here", wait.node(), write.writtenName())}
			f.addRelated(write, rootDistance)
			return f
		}
	}
	return finding{}
}

// earlySignal returns the last signal for a wait, if it came after the goroutine had evaluated
// guard, and before the goroutine began to wait. guard is the condition that led to the wait, or
// the zero step.
func (j *journal) earlySignal(wait, guard step) step {
	for _, channel := range wait.targets() {
		signal := j.lastTargeting(channel, j.end(),
			func(s step) bool { return s.Owner == wait.Owner && s.is(stalls.Signal) })
		isInGap := guard.index < signal.index && signal.index < wait.index
		if !isInGap || signal.Task == wait.Task {
			continue
		}
		stepAtSignal := first(j.before(wait), func(s step) bool { return s.index < signal.index })
		wasBusy := stepAtSignal.exists() && stepAtSignal.Note != wait.Note
		if wasBusy && j.countWaitsSince(wait, signal) == 1 {
			return signal
		}
	}
	return step{}
}

// countWaitsSince returns how many times the goroutine reached the line of wait after the step
// since.
func (j *journal) countWaitsSince(wait, since step) int {
	count := 0
	for s := range j.backFrom(wait) {
		// A wait has an additional step for each of its channels. Do not count those steps.
		if s.index > since.index && s.Note == wait.Note && s.Channel == 0 {
			count++
		}
	}
	return count
}

// leadsToRPC reports whether any goroutine sent an RPC after executing the line of a wait. Such a
// goroutine is typically active only on the leader, and correctly stays blocked on other servers.
func (j *journal) leadsToRPC(wait step) bool {
	hasPassed := make([]bool, j.end())
	for i := range j.steps {
		s := j.at(i)
		previous := j.prev(s)
		passedEarlier := previous.exists() && hasPassed[previous.index]
		hasPassed[i] = passedEarlier || s.Note == wait.Note
		if hasPassed[i] && s.isRPC() {
			return true
		}
	}
	return false
}

// blockedAfterKill explains calls that never return after all servers were killed. It counts the
// blocked goroutines per process and line, and returns a finding for the line with the highest
// count. The finding is empty if that count is below two, or if any server is still alive.
func (j *journal) blockedAfterKill() finding {
	type place struct {
		owner *stalls.Owner
		note  *stalls.Note
	}
	count := map[place]int{}
	highest := 1
	var wait step
	for _, s := range j.finalSteps {
		if s.Owner.Process == nil || fault.IsClient(s.node()) {
			continue
		}
		if s.Owner.Alive() {
			return finding{}
		}
		p := place{owner: s.Owner, note: s.Note}
		count[p]++
		if s.isWait() && count[p] > highest {
			highest = count[p]
			wait = s
		}
	}
	return finding{step: wait, heading: contract.Say(
		"%s was killed, and %d of its goroutines were last seen here", wait.node(), highest)}
}

// blockedInFunc returns a finding for a goroutine that is blocked inside q.Func, the function
// named by the failed check. The goroutine must have entered that function at least stuckThreshold
// before the failure.
func (q *quoter) blockedInFunc() finding {
	if q.Func == "" {
		return finding{}
	}
	for _, s := range q.finalSteps {
		if !s.isWait() || !s.Owner.Alive() || !q.isOnServer(s) {
			continue
		}
		entry := q.entryOf(s)
		for entry.exists() && entry.opName() != q.Func {
			entry = q.entryOf(q.callSite(entry))
		}
		if entry.exists() && entry.Task == s.Task && q.At-entry.At >= stuckThreshold {
			return q.whereItIs(s, contract.Say("%s waits in %s", s.node(), q.Func))
		}
	}
	return finding{}
}

// abandonedSend returns a finding for a select that has given up on a channel before the only send
// on it, which has been blocked ever since.
func (q *quoter) abandonedSend() finding {
	for _, send := range q.finalSteps {
		isBlocked := send.isWait() && send.isChannelSend() && q.At-send.At >= stuckThreshold
		if !isBlocked || len(q.channelSends[send.Channel]) > 1 || q.isAbandonedReply(send) {
			continue
		}
		wait := first(q.between(0, send.index),
			func(s step) bool { return s.Channel == send.Channel && s.Task != send.Task })
		resume := first(q.after(wait), step.isResume)
		if resume.exists() && resume.index < send.index && wait.opName() == "select" {
			return finding{step: resume, heading: contract.Say(
				"%s stopped waiting here, so nobody receives what %s:%d sends",
				resume.node(), send.File, send.Line)}.brief()
		}
	}
	return finding{}
}
