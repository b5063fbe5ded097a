package quote

import (
	"slices"
	"strconv"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
)

// twinRule adds to the quotes of a wrong answer what sets its request apart from the earlier ones,
// which were answered well. That is the first branch that none of them took, and the clerk's
// return if that is not the value of the reply. If a handler lacks a return, for example:
//
//	kv/0 took another branch than for the last requests:
//	  if applied.Seq != op.Seq {    // 7 != 4; but false (3 != 3) when it went well
var twinRule = rule{
	name: "twin",
	applies: func(q *quoter) bool {
		return q.Kind == contract.Safety && !q.IsPanic && !q.OnlyWaits && q.Leads == nil
	},
	quote:        (*quoter).quoteTwin,
	isSupplement: true,
}

// quoteTwin implements [twinRule].
func (q *quoter) quoteTwin() {
	a := q.findAnswer()
	c := a.call
	if c == nil || !c.handler.exists() || !fault.IsClient(c.From) || c.caller.Op == nil {
		return
	}
	if !q.analyzesService { // An earlier rule has usually found the roles.
		q.findRoles()
	}
	q.quoteFinding(q.newBranchOf(c).brief(), 1)

	if !a.result.isReturn() {
		return
	}
	const longestShown = 24
	returned, replied := a.result.operandsText(), q.replyValue(c)
	isAltered := q.keyOf(c) != "" && strings.HasPrefix(returned, `"`) &&
		len(replied) <= longestShown && !strings.HasPrefix(returned, strconv.Quote(replied))
	if isAltered {
		q.quoteFinding(a.result.brief(), 1)
	}
}

// newBranchOf returns a finding for the first condition of a call's handler that went the other
// way for the latest operations that were answered before it.
func (j *journal) newBranchOf(c *call) finding {
	const twinsPerMethod = 16
	var twins []step
	count := map[string]int{}
	for _, other := range slices.Backward(j.requests) {
		isEarlier := other.handler.exists() && other.repliedIndex < c.deliveredIndex
		if isEarlier && fault.IsClient(other.From) && count[other.Method] < twinsPerMethod &&
			j.isFinalTry(other) {
			twins = append(j.stepsOfHandler(other), twins...)
			count[other.Method]++
		}
	}
	taken := branchesOf(twins)
	for _, s := range j.stepsOfHandler(c) {
		if s.isCondition() && !taken[branchOf(s)] && taken[branch{s.Note, !s.True}] {
			good := twins[slices.IndexFunc(twins, func(t step) bool { return t.Note == s.Note })]
			return finding{step: s, remark: describeTwin(good),
				heading: contract.Say("%s took another branch than for the last requests", c.To)}
		}
	}
	return finding{}
}

// stepsOfHandler returns the steps of a call's handler up to its reply, outside of Raft, in order.
func (j *journal) stepsOfHandler(c *call) (steps []step) {
	for s := range j.after(c.handler) {
		if s.index > c.repliedIndex {
			break
		}
		if !j.inRaft(s) {
			steps = append(steps, s)
		}
	}
	return steps
}
