package quote

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// This file finds out why a server built on Raft does not serve a call, for [stuckClientRule]. It
// examines three parts of the server: the RPC handler, the applier (the goroutine that executes
// committed log entries), and the pollers (long-lived background goroutines). Each result is a
// finding, whose step becomes the headline (first line) of a quote.

// explainRefusal returns a finding for the line that chose a call's reply, or at which its handler
// hangs.
func (q *quoter) explainRefusal(c *call) finding {
	if q.isHanging(c) {
		return q.hangingHandler(c)
	}
	return q.explainExecution(c)
}

// explainUnservedCall returns findings that explain why a server did not serve a call: the
// handler's refusal and, if no result reached the handler, what the applier did instead.
func (q *quoter) explainUnservedCall(c *call) []finding {
	if !c.handler.exists() {
		return nil
	}
	refusal := q.explainRefusal(c)
	last := q.last(func(s step) bool {
		return s.Owner == c.handler.Owner && q.appliers[s.Task] && !q.inRaft(s)
	})
	gotResult := c.reply != nil && q.handOff(c).exists()
	if !last.exists() || gotResult {
		return []finding{refusal}
	}

	if q.At-last.At >= stuckThreshold && q.isBlockedOrExited(last) {
		applier := decisionsAmong(q.applyIteration(last))
		applier.step = last
		applier.heading = contract.Say("the applier of %s has got no further", c.To)
		return []finding{applier, refusal}
	}
	if q.isHanging(c) || q.handlerWaited(c) {
		return []finding{refusal, q.contrastWait(first(q.handlerSteps(c), step.isWait))}
	}
	return []finding{refusal}
}

// isBlockedOrExited reports whether an applier's last step shows that it has exited, or is blocked
// on something other than receiving its next entry.
func (j *journal) isBlockedOrExited(last step) bool {
	leftLoop := last.isReturn() && first(j.backFrom(last), step.isResume).sameFunc(last)
	isSending := last.isChannelSend() && last.isWait()
	isBlocked := isSending || last.isRPC() || last.opName() == "Wait"
	return leftLoop || isBlocked
}

// decisionsAmong returns a finding, without a heading, for the decisions among steps. A decision
// is a condition outside of a small helper function. steps must be ordered latest first. The
// headline is the latest decision that does not merely check a log index, a message's type or the
// log's size.
func decisionsAmong(steps []step) finding {
	var f finding
	for _, s := range steps {
		if !s.isDecision() || len(f.related) == maxRoots {
			continue
		}
		if !f.exists() || f.mentions(bookkeepingNames) {
			f.step = s
		}
		f.related = append(f.related, dep{step: s, distance: guardDistance + len(f.related),
			pinned: !s.mentions(bookkeepingNames)})
	}
	return f
}

// explainPollers applies to a sharded store that refused a call. It returns findings for the
// leader's background goroutines whose work could end the refusal, such as the one that fetches
// configurations.
func (q *quoter) explainPollers(c *call) []finding {
	if !q.isSharded() || c.reply == nil || !c.handler.exists() {
		return nil
	}
	refusal := q.explainExecution(c)
	fields := q.dataReadFor(c, refusal)
	leader := q.leaderOf(c.To)
	var findings []finding
	for _, last := range q.finalSteps {
		if last.node() != leader || !last.Owner.Alive() || q.appliers[last.Task] {
			continue
		}
		steps := q.ownServiceSteps(last)
		if q.isPoller(steps, fields) {
			findings = append(findings, q.lastPoll(steps, c, refusal))
		}
	}
	return findings
}

// ownServiceSteps returns last and its goroutine's earlier steps, except for those in Raft.
func (j *journal) ownServiceSteps(last step) []step {
	var steps []step
	for s := range j.backFrom(last) {
		if s.Task != last.Task {
			break
		}
		if !j.inRaft(s) {
			steps = append(steps, s)
		}
	}
	return steps
}

// dataReadFor returns the data fields that a server read to decide on its refusal of a call.
func (j *journal) dataReadFor(c *call, refusal finding) map[stalls.Var]bool {
	fields := map[stalls.Var]bool{}
	for _, d := range append(j.sliceOf(refusal), dep{step: refusal.step}) {
		for _, field := range d.reads() {
			if j.dataFields[field] && d.index > c.deliveredIndex {
				fields[field] = true
			}
		}
	}
	return fields
}

// isPoller reports whether a goroutine is a poller that could end a refusal. steps holds the
// goroutine's steps, the latest first, and fields holds the fields on which the refusal depended.
// A long-lived goroutine qualifies if it sends RPCs or reads one of those fields. A goroutine also
// qualifies if it could propose log entries, but has been blocked for recentSpan. An RPC handler
// never qualifies.
func (q *quoter) isPoller(steps []step, fields map[stalls.Var]bool) bool {
	if len(steps) == 0 {
		return false
	}
	newest, oldest := steps[0], steps[len(steps)-1]
	if oldest.Handler {
		return false
	}
	isLongLived := newest.At-oldest.At >= stuckThreshold || q.prev(oldest).InBoot
	isRelated := func(s step) bool { return s.isRPC() || s.readsAny(fields) }
	if isLongLived && slices.ContainsFunc(steps, isRelated) {
		return true
	}
	raftStart := stalls.Var{Name: "Start", Scope: stalls.StateScope}
	mayPropose := func(s step) bool { return slices.Contains(s.targets(), raftStart) }
	return newest.isWait() && q.At-newest.At >= recentSpan &&
		slices.ContainsFunc(steps, mayPropose)
}

// lastPoll returns a finding for a poller's last decisions in the package that refused c. If the
// poller has stopped, the headline is its last step.
func (q *quoter) lastPoll(steps []step, c *call, refusal finding) finding {
	inPackage := func(s step) bool { return s.Package == c.handler.Package }
	newest := first(slices.Values(steps), inPackage)
	f := decisionsAmong(slices.DeleteFunc(steps, func(s step) bool {
		isOld := newest.At-s.At >= stuckThreshold
		return isOld || !inPackage(s) || s.sameFunc(refusal.step) || q.isBookkeeping(s)
	}))
	if q.At-newest.At >= recentSpan {
		f.step = newest
	}
	f.heading = contract.Say("%s last ran this in the background", newest.node())
	return f
}
