package quote

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// Asked is the moment of the flag -lab.quote, or nil. If it is set, reports quote that moment in
// place of the failure. It is set before the tests begin.
var Asked *contract.Moment

// ofMoment returns up to three lines that a node has run in one instant: how it finished a
// request, what it wrote, and what it decided. It returns nil if there is no such line.
func ofMoment(steps []stalls.Step, m contract.Moment) []contract.Quote {
	q := &quoter{journal: newJournal(steps, m.Raft), Failure: Failure{At: m.At}}
	own := func(s step) bool {
		return s.At == m.At && s.node() == m.Node && (!m.Raft || q.inLayer(s))
	}
	last := q.last(0, q.end(), own)
	if last.none() {
		return nil
	}
	from, to := q.began(last.index), last.index+1
	// What a boot has lost is quoted with the failure, and its other lines say nothing.
	if last.Owner.Restarted &&
		q.last(0, from, func(s step) bool { return s.Owner == last.Owner }).none() {
		return nil
	}
	// Of the goroutines that write, the first has taken the event. The others pass it on.
	var w step
	for i := from; i < to; i++ {
		if s := q.at(i); own(s) && s.writes() && (m.Raft || !isBookkeeping(s.What)) &&
			(w.none() || s.Task == w.Task) {
			w = s
		}
	}
	chosen := []step{w, q.guard(w), q.last(from, to, func(s step) bool {
		return own(s) && s.decides() && (w.none() || s.Task == w.Task)
	})}
	for _, c := range slices.Backward(q.calls) {
		if c.To != m.Node || c.handler.none() || !q.inLayer(c.handler) || c.replied < from ||
			q.steps[c.replied].At != m.At {
			continue
		}
		executed, guess := q.executed(c) // the heading names no call
		chosen = append([]step{q.ending(c), q.woke(c), executed.or(guess)}, chosen...)
		break
	}
	var kept []step
	for _, s := range chosen {
		if s.quotable() && own(s) && len(kept) < 3 && !slices.ContainsFunc(kept, s.sameLine) {
			kept = append(kept, s)
		}
	}
	q.add(contract.Say("%s ran this in the step that \"seen\" describes", m.Node), kept...)
	return q.quotes
}
