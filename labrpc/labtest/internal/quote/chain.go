package quote

import (
	"slices"
	"strings"

	"6.824/labrpc/labtest/internal/stalls"
)

const (
	mostActs = 5  // of a chain
	fewLeads = 5  // further lines, which the acts share
	inChain  = 25 // is added to each distance, so that no far line fills spare room
)

// quoteChain quotes the acts on the way of an operation. They share the room by the distances of
// their leads.
func (q *quoter) quoteChain(all []act) {
	var acts []act
	isAct := func(s step) bool {
		return slices.ContainsFunc(acts, func(a act) bool { return a.sameLine(s) })
	}
	for _, a := range all {
		if len(acts) < mostActs && !isAct(a.step) {
			acts = append(acts, a)
		}
	}
	var leads []lead
	for i, a := range acts {
		if a.brief {
			continue
		}
		for _, l := range q.leadsTo(a) {
			if !isAct(l.step) && l.telling() && q.matters(l, a) {
				l.act = i
				l.far = l.far + i + inChain
				if l.is(stalls.Local) && l.selects() {
					l.far += toExecution // it only names an element
				}
				leads = append(leads, l)
			}
		}
	}
	leads = q.choose(leads, max(mostLines-len(acts), fewLeads))
	for i, a := range acts {
		q.add(a, slices.DeleteFunc(slices.Clone(leads), func(l lead) bool { return l.act != i }))
	}
}

// matters reports whether a lead to an act of a service is worth a line.
func (j *journal) matters(l lead, to act) bool {
	switch {
	case !l.remark.IsZero(), j.raft[l.Package], l.is(stalls.Range):
		return true
	case l.begins(), l.is(stalls.Enter): // it only passes the operation on
		return l.shown && l.mentions(restores)
	case l.shown:
		return true
	case l.isAlias(), strings.EqualFold(l.Func, "key2shard"): // they only find an element
		return false
	case l.Owner.Process == nil: // a client decides by replies
		return !l.Helper
	}
	// If the act only sets a constant, the nearest condition has made the choice.
	chooses := l.governs(to.step) && l.far <= toGuard && l.Task == to.Task
	return j.usesState(l.step) || (chooses && to.Reads == "")
}
