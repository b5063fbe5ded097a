package quote

import (
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// This file follows the wrong value in a replicated store's reply back to its origin, for
// [answerRule]. It compares the value with the clients' earlier writes, to learn whether one of
// them is missing or was executed twice.
//
// A client may send a request several times, and each of these RPCs is a try. A finding is an
// executed line that the report should quote. The preface is the prose before the quotes.

// A valueTrace holds what is known about a wrong reply.
type valueTrace struct {
	*quoter
	key       string  // the key that was read, or ""
	read      *call   // the call with the wrong reply
	write     *call   // the write that the reply lacks or repeats, or nil
	readExec  finding // the execution of read
	writeExec finding // the execution of write
}

// traceWrongValue returns the findings behind the wrong reply to read, the likeliest origin first.
// blamed is the write that the check blames, or nil.
func (q *quoter) traceWrongValue(read, blamed *call) []finding {
	q.findRoles()
	if len(q.appliers) == 0 { // the server is not built on Raft's apply channel
		q.roles = roles{}
		return []finding{q.explainHandler(read), q.explainHandler(blamed)}
	}
	t := valueTrace{quoter: q, key: q.keyOf(read), read: read, write: blamed}
	if blamed == nil {
		t.write = q.suspectWrite(read)
	}
	t.readExec = q.explainExecution(read)
	t.writeExec = q.explainExecution(t.write)

	submit := first(q.handlerSteps(read),
		func(s step) bool { return s.Indices.Find(stalls.Request) != nil })
	switch {
	case q.isUntraceable(read):
		return []finding{q.explainUntraceable(read)}
	case !mayBeSameRequest(q.handOff(read), submit): // the handler took another request's result
		return []finding{q.explainWakeup(read), t.readExec.brief()}
	case t.key != "" && !t.readExec.usesKey(t.key): // the reply does not come from the stored value
		return []finding{t.readExec, q.explainWakeup(read), q.explainReaction(read).brief()}
	case t.write == nil: // no write is known to be lost or repeated
		findings := []finding{q.originOf(t.readExec, step{}), t.readExec}
		// Unless the check names fields of the reply, the client library may have corrupted a
		// correct reply.
		if q.Fields == nil {
			findings = append(findings, q.explainReaction(read).brief())
		}
		return findings
	case !t.writeExec.usesKey(t.key) && q.firstTry(t.write) == t.write: // the write never ran
		return []finding{t.writeExec, q.explainWakeup(t.write), q.explainSend(t.write),
			t.readExec.brief()}
	case strings.Contains(q.replyValue(read), q.requestValue(t.write)):
		// The suspect write's value is present in the reply, so the write was repeated rather than
		// lost.
		return t.repeatedWrite()
	}
	return t.lostWrite()
}

// isUntraceable reports whether a handler waited, and the journal shows neither what woke it nor
// any line that wrote its reply.
func (j *journal) isUntraceable(c *call) bool {
	wroteReply := first(j.handlerSteps(c), step.isReplyWrite).exists()
	return j.handlerWaited(c) && !wroteReply && !j.handOff(c).exists()
}

// explainUntraceable returns a finding that says where the search for a reply's origin had to
// stop.
func (j *journal) explainUntraceable(c *call) finding {
	last := first(j.handlerSteps(c), func(s step) bool { return !s.isReturn() })
	return finding{step: last, isBrief: true, heading: contract.Say(
		"lab cannot tell which line made the reply of %s to %s. The trail ends here", c.To,
		shortMethod(c.Method))}
}

// repeatedWrite returns the findings for a write that ran twice. They focus on the state that its
// second execution read, which should have revealed the duplicate.
func (t valueTrace) repeatedWrite() []finding {
	origin := t.originOf(t.writeExec, t.writeExec.step)
	if t.write == t.suspectWrite(t.read) { // the reply proves the repetition
		t.addPreface(t.changeBetweenTries(origin))
	}
	findings := []finding{t.writeExec}
	if t.firstTry(t.write).Sum != t.write.Sum { // the client changed its request
		findings = append(findings, t.explainSend(t.write))
	}
	if !origin.sameFunc(t.writeExec.step) || t.isSharded() {
		findings = append(findings, origin)
	}
	return findings
}

// changeBetweenTries describes what changed between the tries of a write that ran twice. It
// returns the zero message if no change is known. origin is the write that produced the state read
// by the second execution.
func (t valueTrace) changeBetweenTries(origin finding) contract.Message {
	write := t.write
	elsewhere := lastCall(t.requests, func(c *call) bool {
		if !t.isEarlierTry(c, write) || sameGroup(c.To, write.To) {
			return false
		}
		execution := t.explainExecution(c)
		return execution.isWrite() && execution.usesKey(t.keyOf(write))
	})
	firstTry := t.firstTry(write)
	switch {
	case elsewhere != nil:
		return contract.Say("%s, of another group, had executed an earlier try", elsewhere.To)
	case !sameGroup(firstTry.To, write.To): // a request to another group may rightly differ
		return contract.Message{}
	case firstTry.Sum != write.Sum:
		return contract.Say("%s has changed its request between two tries", write.From)
	case t.isRestoreAfter(origin, firstTry):
		return contract.Say("%s has restarted or got a snapshot after the first try", write.To)
	}
	return contract.Message{}
}

// lostWrite returns the findings for an acknowledged write that the reply lacks.
func (t valueTrace) lostWrite() []finding {
	origin := t.originOf(t.readExec, t.writeExec.step)
	isSameGroup := sameGroup(t.read.To, t.write.To)
	var findings []finding
	switch {
	case !t.writeExec.usesKey(t.key): // the last try was mistaken for a duplicate
		findings = []finding{t.writeExec, t.explainWakeup(t.write), t.explainSend(t.write), origin}
	case origin.exists() && isSameGroup: // the value was overwritten
		findings = []finding{origin, t.writeExec.brief(), t.readExec.brief()}
		if t.isRestoreAfter(origin, t.write) {
			t.addPreface(contract.Say("%s has restarted or got a snapshot since the missing write",
				t.read.To))
		}
	case !isSameGroup: // the value did not move with its shard
		findings = []finding{origin, t.writeExec, t.readExec.brief()}
	default: // the value has not reached this replica
		findings = []finding{t.incompleteRestore(), t.readExec, t.writeExec.brief(),
			t.explainWakeup(t.read)}
	}
	return findings
}

// incompleteRestore returns a finding for the restore of a snapshot on the server that answered
// t.read. It considers only a restore after the lost write, because that snapshot should have
// contained the written value.
func (t valueTrace) incompleteRestore() finding {
	f := finding{related: t.snapshotDeps(t.readExec.step, t.writeExec.step),
		heading: contract.Say("%s ran", t.read.To)}
	for _, d := range f.related {
		if !d.isLeaf {
			setIfEmpty(&f.step, d.step)
		}
	}
	return f
}

// originOf returns a finding for the write that produced the data which an execution read. If that
// write restored a snapshot, the finding has related steps.
//
// suspect is the execution of the lost or repeated write, or the zero step. Other writes on its
// line are ordinary operations, and are skipped.
func (j *journal) originOf(execution finding, suspect step) finding {
	var write step
	for _, field := range execution.reads() {
		if !j.dataFields[field] {
			continue
		}
		last := j.lastTargeting(field, execution.index, func(s step) bool {
			writesData := s.Owner == execution.Owner && s.isWrite() && !j.isBookkeeping(s)
			return writesData && !s.sameLine(suspect) &&
				j.mayBeSameElement(s, execution.step, field)
		})
		if last.index > write.index {
			write = last
		}
	}
	precedesLostWrite := suspect != execution.step && write.Owner == suspect.Owner &&
		write.index < suspect.index
	if !write.exists() || write.inFirstBoot() || precedesLostWrite {
		return finding{}
	}
	return finding{step: write, heading: wroteHeading(write),
		related: j.snapshotDeps(execution.step, write)}
}

// isRestoreAfter reports whether the write origin restored a snapshot after the call c arrived,
// either during a restart or because of an InstallSnapshot RPC. origin must be a result of
// originOf.
func (j *journal) isRestoreAfter(origin finding, c *call) bool {
	if origin.related == nil || origin.index <= c.deliveredIndex {
		return false
	}
	return origin.InBoot || slices.ContainsFunc(j.calls, func(other *call) bool {
		isBetween := c.deliveredIndex < other.deliveredIndex && other.deliveredIndex < origin.index
		installsSnapshot := strings.Contains(other.Method, "Snap")
		return isBetween && other.To == origin.node() && installsSnapshot
	})
}
