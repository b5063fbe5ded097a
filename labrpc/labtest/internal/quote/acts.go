package quote

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/stalls"
)

// An act is something that the code has done. Without a step, it is none.
type act struct {
	step
	heading contract.Message
	leads   []lead // more steps that belong to it
	end     step   // with which it was done, if that is a later one
	brief   bool   // only its own line is worth quoting
}

func (a act) briefly() act {
	a.brief = true
	return a
}

// acts returns what the check has judged, the most telling first.
func (q *quoter) acts() []act {
	switch {
	case q.Sent != nil:
		return []act{q.withFields(q.sent(q.Sent))}
	case q.Method != "" && q.Blamed == 0:
		return q.named()
	case q.Kind == contract.Liveness:
		return q.standstill()
	case q.Func != "" && q.Kind == contract.Space:
		s := q.last(func(s step) bool { return lists(s.Calls, q.Func) })
		return []act{{step: s, heading: contract.Say("%s ran", s.node())}}
	case q.Func != "":
		return q.ended()
	case q.Channel:
		return q.delivered()
	case q.Fields != nil && q.Kind == contract.Space:
		return q.overdue()
	case q.Fields != nil:
		if a := q.withFields(act{}); !a.none() || len(q.requests) == 0 {
			return []act{a}
		}
	case q.Request:
		return []act{q.busiest()}
	case q.Kind != contract.Safety:
		return nil
	}
	return q.result()
}

// concerns reports whether a step is of the node that the check names, or else of any.
func (q *quoter) concerns(s step) bool { return q.Server == "" || s.node() == q.Server }

// result returns what a check without an act has judged: the reply and the return that its
// goroutine has just got, or else what a node has just done.
func (q *quoter) result() []act {
	reply := func(at time.Duration) *call {
		return lastOf(q.calls, func(c *call) bool {
			return c.returned > 0 && q.steps[c.returned].At == at &&
				(fault.IsClient(c.From) || (q.Task != 0 && c.caller.Task == q.Task))
		})
	}
	blamed := reply(q.Blamed)
	now := reply(q.At)
	c, at := now, q.At
	if blamed != nil {
		c, at = blamed, q.Blamed
	}
	returned := q.returned(q.last(func(s step) bool {
		return s.At == at && (s.Task == q.Task || (c != nil && s.Owner == c.caller.Owner)) &&
			(at == q.At || s.returns())
	}))
	if entry := q.entry(returned.step); c == nil && !entry.none() { // a client may return later
		c = lastOf(q.calls, func(c *call) bool {
			return fault.IsClient(c.From) && c.returned > entry.index &&
				(c.From == returned.node() || c.caller.Task == returned.Task)
		})
		now = c
	}
	handled := q.handled(c)
	switch node := cmp.Or(q.Server, q.Reporter); {
	case fault.IsClient(q.Server), handled.none() && !returned.none():
		q.findRoles()
		return []act{returned, q.answered(c).briefly()}
	case !handled.none() && !fault.IsClient(c.From): // a node has acted on the reply
		return []act{handled, returned}
	case !handled.none() && now != c: // a read has shown what became of the blamed write
		return q.wrongAnswer(cmp.Or(lastOf(q.requests, func(read *call) bool {
			return read.returned > 0 && q.key(read) == q.key(c) &&
				q.text(read.Event, valueField) == "" && q.isFinal(read)
		}), c), c)
	case !handled.none():
		return q.wrongAnswer(c, nil)
	case node != "":
		return []act{q.ran(func(s step) bool { return s.At == q.At && s.node() == node })}
	}
	return q.stuck()
}

// named returns how the server that the check names has last handled its method. If the check also
// names a client, the request is the last one whose reply that client has got.
func (q *quoter) named() []act {
	last := new(call)
	anyClient := !names(q.What, fault.IsClient)
	for _, c := range q.calls {
		if c.To == q.Server && c.Method == q.Method &&
			max(c.delivered, c.replied) > max(last.delivered, last.replied) &&
			(anyClient || (c.returned > 0 &&
				names(q.What, func(name string) bool { return name == c.From }))) {
			last = c
		}
	}
	if last.Event == nil || sameGroup(last) || len(q.Fields) > 0 {
		return []act{q.withFields(q.handled(last))}
	}
	q.findRoles()
	if q.Fields != nil { // only the handler matters
		return []act{q.answered(last), q.awaited(last)}
	}
	q.tell(q.shardHistory(last))
	return append([]act{q.answered(last)}, q.lastMoves(last)...)
}

// ended returns the last return from the function that the check names. If that has moved
// shards, it returns both sides of its last request instead.
func (q *quoter) ended() []act {
	op := q.last(func(s step) bool { return s.Func == q.Func && q.Shards.Of != nil }).Op
	c := lastOf(q.requests,
		func(c *call) bool { return op != nil && c.caller.Op == op && q.shardsOf(c) != nil })
	if c == nil {
		return []act{q.withFields(q.returned(q.last(func(s step) bool {
			return s.Func == q.Func && s.returns() && q.concerns(s) && q.entry(s).Task == s.Task
		})))}
	}
	q.findRoles()
	q.tell(q.shardHistory(c))
	return []act{q.took(c), q.answered(c)}
}

// ran returns the last write among some steps of one instant, or else the last condition or send.
func (q *quoter) ran(among func(step) bool) (a act) {
	last := q.last(func(s step) bool {
		return among(s) && (s.writes() || s.tests() || s.Kind == stalls.Send)
	})
	if last.none() {
		return a
	}
	for s := range q.between(q.instant(last.index)) {
		if among(s) && s.writes() && len(a.leads) < mostLeads {
			a.step = cmp.Or(a.step, s)
			a.leads = append(a.leads, lead{step: s, far: toField + len(a.leads)})
		}
	}
	a.step, a.heading = cmp.Or(a.step, last), contract.Say("%s ran", last.node())
	return a
}

// ofMoment returns what a node has done in one instant. The package that takes a message comes
// before the service on top of it.
func (q *quoter) ofMoment(m contract.Moment) (a act) {
	c := lastOf(q.calls, func(c *call) bool {
		return c.To == m.Node && c.replied > 0 && q.steps[c.replied].At == m.At &&
			(m.Raft || !sameGroup(c))
	})
	node := m.Node // the actor that uses a client's ends may have another name
	own := lastOf(q.calls, func(c *call) bool { return c.From == node && !c.caller.none() })
	if own != nil && fault.IsClient(node) {
		node = own.caller.node()
	}
	then := func(s step) bool { return s.At == m.At && s.node() == node && !s.Boot }
	if last := q.last(then); c != nil {
		a = q.handled(c)
	} else if !last.none() {
		for s := range q.between(q.instant(last.index)) {
			if m.Raft && then(s) {
				last = s
			}
		}
		a = q.ran(func(s step) bool { return then(s) && s.Package == last.Package })
	}
	a.heading = contract.Say("%s ran this in the step that \"seen\" describes", m.Node)
	return a
}

// sent returns the sending of a request, which is the last of its method if it has no number.
func (q *quoter) sent(e *labrpc.Event) act {
	to := q.end()
	for ; to > 0; to-- {
		if m := q.steps[to-1].Message; m != nil && m.Kind == labrpc.Sent && m.From == e.From &&
			m.Method == e.Method && (e.N == 0 || (m.To == e.To && m.N == e.N)) {
			break
		}
	}
	if to == 0 {
		return act{}
	}
	from, _ := q.instant(to - 1)
	var end step
	var lines []step // at which the method is computed
	for s := range q.between(from, to) {
		if s.Kind != stalls.Send || s.node() != e.From || (s.What != "" && s.What != e.Method) {
			continue
		}
		named := s.What != ""
		end = s
		if s.Helper { // the caller has built the request
			s = cmp.Or(q.callSite(q.entry(s)), s)
		}
		if named || strings.Contains(s.Code, short(e.Method)+`"`) {
			lines = []step{s}
			break
		} else if !slices.ContainsFunc(lines, s.sameLine) {
			lines = append(lines, s)
		}
	}
	if len(lines) != 1 {
		return act{}
	}
	return act{step: lines[0], end: end,
		heading: contract.Say("%s sent %s", e.From, short(e.Method))}
}

// handled returns how a server has dealt with a request: what it has put into the reply, and what
// it has written. c may be nil.
func (q *quoter) handled(c *call) (a act) {
	if c == nil || c.handler.none() {
		return a
	}
	from, to := q.instant(cmp.Or(c.replied, c.delivered))
	to = cmp.Or(c.replied, to)
	near := func(s step) bool {
		return s.Owner == c.handler.Owner && s.index >= from && s.Package == c.handler.Package
	}
	own := func(s step) bool { return s.Task == c.handler.Task && s.Package == c.handler.Package }
	last := first(q.between(c.delivered, to), own)
	// Another goroutine may fill the reply, perhaps in a closure that the handler gave it.
	if first(q.since(last), step.fills).none() || !first(q.between(max(from, c.delivered), to),
		func(s step) bool { return near(s) && s.fills() && q.entry(s).none() }).none() {
		own = near
	}
	var filled, wrote, decided step
	for s := range q.between(c.delivered, to) {
		switch {
		case !own(s) || slices.ContainsFunc(a.leads, func(l lead) bool { return l.Note == s.Note }):
		case s.fills():
			filled = cmp.Or(filled, s)
			if q.Fields == nil && q.Kind == contract.Safety { // the check is about the reply
				a.leads = append(a.leads, lead{step: s, replied: true})
			} else {
				a.leads = append(a.leads, lead{step: s, far: toLocal})
			}
		case s.writes() && q.Fields == nil:
			wrote = cmp.Or(wrote, s)
			a.leads = append(a.leads, lead{step: s, far: toSetting})
		case s.tests() && !s.Helper && decided.none():
			decided = s
			if q.Fields == nil {
				a.leads = append(a.leads, lead{step: s, far: toGuard})
			}
		}
	}
	a.step = cmp.Or(filled, wrote, decided, last)
	a.end = last
	a.heading = contract.Say("%s handled %s of %s", c.To, short(c.Method), c.From)
	return a
}

// returned returns how the code has come back to the suite, given the last step that it took.
func (q *quoter) returned(last step) act {
	if last.none() {
		return act{}
	}
	a := act{step: last, heading: contract.Say("%s ran", last.node())}
	// Its function may have computed the result of another. A return with a call may not be over.
	for s := last; !s.none() && s.returns() && (last.Calls == "" || q.Func != ""); {
		site := q.callSite(q.entry(s))
		if site.none() || s.Func == q.Func {
			a.heading = contract.Say("%s returned from %s", s.node(), s.Func)
			break
		}
		s = site
	}
	return a
}

// delivered returns a server's last send on a channel from which the code does not receive,
// and the sending of the request that has set it off.
func (q *quoter) delivered() []act {
	inner := map[int32]bool{}
	for s := range q.between(0, q.end()) {
		if s.Channel != 0 && !s.offers() {
			inner[s.Channel] = true
		}
	}
	outward := func(s step) bool {
		return s.offers() && s.Kind == stalls.Wait && !inner[s.Channel] && q.concerns(s)
	}
	s := q.last(outward)
	a := act{step: s, heading: contract.Say("%s sent on a channel", s.node())}
	// If its goroutine still stands there, the suite may have received only the send before.
	if prev := first(q.before(s), outward); !prev.none() && prev.At == s.At && !prev.sameLine(s) &&
		slices.Contains(q.final, s) {
		a.step = prev
		return []act{q.withFields(a), {step: s, heading: contract.Say("%s ran", s.node())}}
	}
	if c := lastOf(q.calls, func(c *call) bool { return c.To == s.node() }); c != nil &&
		c.handler.At == s.At {
		return []act{q.withFields(a), q.sent(c.Event)}
	}
	return []act{q.withFields(a)}
}
