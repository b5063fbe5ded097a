package quote

import (
	"cmp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// A slice can't show a statement that is not there. But most failures have a twin in the same run
// that went well: another wait that was woken, another request that got a task. This file finds
// the first branch at which the two part, which is where a missing statement belongs.

// A branch is one outcome of a condition.
type branch struct {
	note    *stalls.Note
	outcome bool
}

func branchOf(s step) branch { return branch{s.Note, s.True} }

// branchesOf returns the set of the branches that some steps have taken.
func branchesOf(steps []step) map[branch]bool {
	taken := map[branch]bool{}
	for _, s := range steps {
		if s.isCondition() {
			taken[branchOf(s)] = true
		}
	}
	return taken
}

// parting returns the first condition of failing that went a way that twin never did, and the
// twin's evaluation of it, if there is one. Without such a condition, it returns the first that
// only twin ever took one way. Both lists are in the order of time. A loop may have any number of
// rounds in each, so they are compared as sets.
func parting(failing, twin []step) (bad, good step) {
	if len(twin) == 0 {
		return step{}, step{}
	}
	byNote := func(steps []step) map[*stalls.Note]step { // the last execution of each line
		last := map[*stalls.Note]step{}
		for _, s := range steps {
			last[s.Note] = s
		}
		return last
	}
	lastInFailing, lastInTwin := byNote(failing), byNote(twin)
	inFailing, inTwin := branchesOf(failing), branchesOf(twin)
	for _, s := range failing {
		if s.isDecision() && !inTwin[branchOf(s)] {
			return s, lastInTwin[s.Note]
		}
	}
	for _, s := range twin {
		if last := lastInFailing[s.Note]; s.isDecision() && last.exists() &&
			!inFailing[branchOf(s)] {
			return last, s
		}
	}
	return step{}, step{}
}

// describeTwin says what the twin had at good, and which fields it then set.
func describeTwin(good step, fields ...string) contract.Message {
	if !good.exists() {
		return contract.Message{}
	}
	outcome := contract.Say("%t", good.True)
	if operands := good.operandsText(); operands != "" {
		outcome = contract.Say("%s (%s)", outcome, contract.Verbatim(operands))
	}
	if fields == nil {
		return contract.Say("but %s when it went well", outcome)
	}
	return contract.Say("but %s when it went well, and then it set %s", outcome,
		strings.Join(fields, ", "))
}

// setOnlyByTwin returns the first few fields that twin has set after good, and failing has not.
func setOnlyByTwin(good step, failing, twin []step) (names []string) {
	const mostNames = 3
	for _, s := range twin {
		isSameField := func(other step) bool { return other.setsField() && other.What == s.What }
		isNew := s.index > good.index && s.setsField() && !slices.Contains(names, s.What)
		if isNew && len(names) < mostNames && !slices.ContainsFunc(failing, isSameField) {
			names = append(names, s.What)
		}
	}
	return names
}

// setsField reports whether s writes a field of the state, of a reply, or of another struct.
func (s step) setsField() bool {
	return s.isWrite() || s.isReplyWrite() || s.is(stalls.Local) && len(s.target().Part) > 1
}

// contrastWait explains a wait that nothing has ended, if an earlier wait on that line was woken.
// It compares the waker's round with the later rounds of the same code on the waiting server. The
// result has the branches at which those turned away from waking anybody, the rarest first.
func (j *journal) contrastWait(wait step) finding {
	waker := j.wakerOfTwin(wait)
	if !waker.exists() {
		return finding{}
	}
	twin := j.roundOf(waker)
	twin = slices.DeleteFunc(twin, func(s step) bool { return s.index > waker.index })
	if len(twin) == 0 {
		return finding{}
	}

	const mostRounds, mostBranches = 2000, 2
	begin := cmp.Or(j.entryOf(wait), wait).index // The round may come just before the wait.
	end := cmp.Or(first(j.after(wait), step.isResume).index, j.end())
	var partings []dep
	count, rounds := map[branch]int{}, 0
	for _, i := range j.executions[twin[0].Note] {
		start := j.at(i)
		if i < begin || i > end || start.Owner != wait.Owner || rounds == mostRounds {
			continue
		}
		rounds++
		round := j.roundOf(start)
		if slices.ContainsFunc(round, waker.sameLine) {
			continue
		}
		bad, good := parting(round, twin)
		if !bad.exists() {
			continue
		}
		if count[branchOf(bad)] == 0 {
			partings = append(partings, dep{step: bad, pinned: true, remark: describeTwin(good)})
		}
		count[branchOf(bad)]++
	}
	if partings == nil {
		return finding{}
	}
	slices.SortStableFunc(partings,
		func(a, b dep) int { return count[branchOf(a.step)] - count[branchOf(b.step)] })
	return finding{step: partings[0].step, remark: partings[0].remark,
		related: partings[1:min(len(partings), mostBranches)],
		heading: contract.Say("such a wait ends at %s:%d, but %s has since gone another way",
			waker.File, waker.Line, wait.node())}
}

// roundOf returns the round of a loop, or the call from outside, that has run s, in order.
func (j *journal) roundOf(s step) []step {
	round := j.applyIteration(s)
	slices.Reverse(round)
	return round
}

// wakerOfTwin returns the send or the signal that has ended the latest other wait on the line of
// wait. It ignores what has ended a wait for good, such as the close of a channel by Kill.
func (j *journal) wakerOfTwin(wait step) step {
	const mostTwins = 64
	if !wait.isWait() {
		return step{}
	}
	all := j.executions[wait.Note]
	for _, i := range slices.Backward(all[max(0, len(all)-mostTwins):]) {
		twin := j.at(i)
		resume := first(j.after(twin), func(s step) bool { return s.Note != twin.Note })
		if !resume.isResume() || resume.AfterCrash {
			continue
		}
		waker := j.matchingSend(resume)
		if !waker.exists() && twin.opName() == "Wait" {
			waker = j.lastTargeting(twin.target(), resume.index, func(s step) bool {
				return s.is(stalls.Signal) && s.Owner == twin.Owner && s.index > twin.index
			})
		}
		if waker.exists() && j.entryOf(twin) != j.entryOf(wait) { // not a round of one loop
			return waker
		}
	}
	return step{}
}
