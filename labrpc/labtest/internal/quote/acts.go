package quote

import (
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// sent quotes the lines that may have sent an unhandled message: those that name its method, or
// else those that compute one.
func sent(steps []stalls.Step, f Failure) []contract.Quote {
	q := &quoter{journal: &journal{steps: steps}, Failure: f}
	sends := map[string][]step{}
	for i := range slices.Backward(steps) {
		if s := q.at(i); !s.none() && s.Kind == stalls.Send && s.node() == f.Server &&
			!slices.ContainsFunc(sends[s.What], s.sameLine) {
			sends[s.What] = append(sends[s.What], s)
		}
	}
	lines, heading := sends[f.Method], contract.Say("%s sent the message", f.Server)
	if len(lines) != 1 {
		heading = contract.Say("%s may have sent the message here", f.Server)
	}
	if lines == nil {
		lines = sends[""]
	}
	q.add(heading, lines...)
	return q.quotes
}

// reported quotes how a server without Raft has just reached a state that breaks an invariant, and
// the last writes to the fields on which it has decided. It reports whether there is such a step.
func (q *quoter) reported() bool {
	last := q.lastOf(q.Reporter)
	if last.none() || last.At != q.At || q.onRaft || raftPackage.MatchString(last.Package) {
		return false
	}
	from := q.began(last.index)
	w := q.last(from, q.end(), func(s step) bool {
		return s.Owner == last.Owner && s.writes() && !isBookkeeping(s.What)
	})
	decisions := q.mostTelling(q.decisions(last, from, q.end()))
	if decisions == nil {
		decisions = []step{q.guard(w)}
	}
	q.add(contract.Say("%s has just run", q.Reporter), append(decisions, w.or(last))...)
	for _, d := range slices.DeleteFunc(decisions, step.none) {
		for field := range strings.FieldsSeq(d.What) {
			q.wrote(q.written(d.Owner, field, from))
		}
	}
	return true
}
