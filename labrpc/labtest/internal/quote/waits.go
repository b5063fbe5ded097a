package quote

import (
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/stalls"
)

// waits returns goroutines of servers that should have gone on long ago, one for each line. The
// earliest comes first, since the others may wait for it.
func (q *quoter) waits() (acts []act) {
	if q.last(func(s step) bool { return s.Kind == stalls.Begin }).none() {
		return nil // the notes of earlier releases don't tell when a wait ends
	}
	// Each one costs a search of the journal, and leaked goroutines may be thousands.
	const mostAlike = 16
	alike := map[*stalls.Note]int{}
	for _, s := range slices.Backward(q.final) {
		if s.Kind != stalls.Wait || q.At-s.At < long || !s.Owner.Alive() ||
			fault.IsClient(s.node()) || alike[s.Note] >= mostAlike {
			continue
		}
		var a act
		alike[s.Note]++
		if s.What == "a send" && !q.leftOver(s) {
			a = act{step: s,
				heading: contract.Say("nobody has received what %s began to send", s.node())}
		} else if q.concerns(s) {
			a = q.asleep(s)
		}
		if !a.none() {
			acts = append(acts, a)
			alike[s.Note] = mostAlike
		}
	}
	return append(acts, q.killed(), q.inFunc())
}

// inFunc returns where a goroutine waits that has long been in the function which the check names.
func (q *quoter) inFunc() act {
	for _, s := range q.final {
		if q.Func == "" || s.Kind != stalls.Wait || !s.Owner.Alive() || !q.concerns(s) {
			continue
		}
		begin := q.entry(s)
		for !begin.none() && begin.Func != q.Func {
			begin = q.entry(q.callSite(begin))
		}
		if !begin.none() && begin.Task == s.Task && q.At-begin.At >= long {
			return act{step: s, heading: contract.Say("%s waits in %s", s.node(), q.Func)}
		}
	}
	return act{}
}

// leftOver reports whether a goroutine only hands over the reply to its one RPC. Such a send stays
// blocked, and does no harm, if its receiver has had enough replies or has given up.
func (q *quoter) leftOver(send step) bool {
	var kinds []stalls.Kind
	for s := range q.before(send) {
		if s.Task == send.Task && s.Note != send.Note &&
			(s.Handler || s.Kind == stalls.Wait || s.Kind == stalls.Send) {
			kinds = append(kinds, s.Kind)
		}
	}
	return slices.Equal(kinds, []stalls.Kind{stalls.Send})
}

// asleep returns a wait that has missed its signal, or whose condition has long changed.
func (q *quoter) asleep(wait step) act {
	guard := first(q.before(wait), func(s step) bool { return s.governs(wait) })
	for name := range strings.FieldsSeq(wait.On) {
		signal := q.lastOn(name, q.end(),
			func(s step) bool { return s.Owner == wait.Owner && s.Kind == stalls.Signal })
		busy := first(q.before(wait), func(s step) bool { return s.index < signal.index })
		if guard.index < signal.index && signal.index < wait.index && signal.Task != wait.Task &&
			!busy.none() && busy.Note != wait.Note && q.waitsSince(wait, signal) == 1 {
			return act{step: wait, heading: contract.Say(
				"%s still waits here, and was last signalled before the wait", wait.node()),
				leads: []lead{{step: signal, shown: true}}}
		}
	}
	if guard.none() || wait.What != "Wait" || q.precedesRequests(wait) {
		return act{}
	}
	for key := range strings.FieldsSeq(guard.Reads) {
		if w := q.lastOn(key, q.end(), func(s step) bool {
			return s.Owner == wait.Owner && s.writes() && q.At-s.At > long
		}); w.index > wait.index {
			return act{step: wait, heading: contract.Say(
				"%s has written %s since it began to wait here", wait.node(), w.What),
				leads: []lead{{step: w}}}
		}
	}
	return act{}
}

// waitsSince returns how often a goroutine has come to its wait since another step.
func (q *quoter) waitsSince(wait, other step) (n int) {
	for s := range q.since(wait) {
		if s.index > other.index && s.Note == wait.Note && s.Channel == 0 {
			n++
		}
	}
	return n
}

// precedesRequests reports whether any goroutine has sent a request after the line of a wait. It
// works for a role, such as a leader's, and may wait for good on a server that has another.
func (q *quoter) precedesRequests(wait step) bool {
	after := make([]bool, q.end())
	for i := range q.steps {
		if s := q.at(i); !s.none() {
			prev := q.prev(s)
			after[i] = s.Note == wait.Note || (!prev.none() && after[prev.index])
			if after[i] && s.Kind == stalls.Send {
				return true
			}
		}
	}
	return false
}

// killed returns the line at which most goroutines still wait after all servers have been killed.
// The check is then about calls that don't return.
func (q *quoter) killed() (a act) {
	type place struct {
		*stalls.Owner
		*stalls.Note
	}
	count := map[place]int{}
	most := 1
	for _, s := range q.final {
		at := place{s.Owner, s.Note}
		switch {
		case s.Owner.Process == nil || fault.IsClient(s.node()):
		case s.Owner.Alive():
			return act{}
		case s.Kind == stalls.Wait:
			count[at]++
			if count[at] > most {
				most, a.step = count[at], s
			}
		}
	}
	a.heading = contract.Say("%s was killed, and %d of its goroutines were last seen here",
		a.node(), most)
	return a
}
