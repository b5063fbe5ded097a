package quote

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/stalls"
)

// long is the time after which a goroutine that waits counts as stuck, and recent the span at the
// end of a run whose calls show why nothing happens. That covers a few election timeouts.
const (
	long   = time.Second
	recent = 2 * time.Second
)

// standstill returns why something has not happened: goroutines that are stuck, a call that makes
// no progress, or else the decision not to do it.
func (q *quoter) standstill() []act {
	if acts := q.stuck(); acts != nil {
		return acts
	}
	acts, e := q.waits(), q.futile(func(c *call) bool {
		return q.Server == "" || c.To == q.Server || c.From == q.Server
	})
	if e == nil {
		return append(acts, q.overdue()...)
	}
	if e.reply == nil {
		return append(acts, q.unanswered(e.call))
	}
	both := q.repeated(e)
	if e.stuck && !both[0].none() { // the layers above only wait for it
		acts = slices.DeleteFunc(acts,
			func(a act) bool { return !a.none() && a.Package != both[0].Package })
	}
	return append(acts, both...)
}

// unanswered returns where the handler of an open call waits.
func (j *journal) unanswered(c *call) act {
	last := first(j.handling(c), func(s step) bool { return !s.returns() })
	return act{step: cmp.Or(first(j.handling(c), step.waits), last),
		leads: []lead{{step: last, shown: true}},
		heading: contract.Say("%s has not answered %s of %s, and got this far", c.To,
			short(c.Method), c.From)}
}

// repeated returns both sides of an exchange. The caller is first: it must change its request.
func (q *quoter) repeated(e *exchange) []act {
	both := []act{q.took(e.call), q.handled(e.call)}
	if both[0].none() {
		slices.Reverse(both)
	}
	if e.stuck {
		both[0].heading = contract.Join("\n", contract.Say(
			"%s has got the same reply from %s to the same %s at least %d times.",
			e.From, e.To, short(e.Method), e.times), both[0].heading)
	}
	return both
}

// took returns what a caller has made of a reply, and how it had come to send the request. It
// leaves out the writes of a service's client, whose conditions decide whether it tries again.
func (q *quoter) took(c *call) act {
	if c.caller.none() {
		return act{}
	}
	a := act{step: c.caller,
		heading: contract.Say("%s took the reply of %s to %s", c.From, c.To, short(c.Method))}
	if c.returned == 0 {
		a.heading = contract.Say("%s got no reply from %s to %s", c.From, c.To, short(c.Method))
	}
	var wrote step
	_, to := q.instant(c.caller.index)
	for i := c.caller.index; i < to && len(a.leads) < mostLeads; i++ {
		s := q.at(i)
		if s.none() || s.Owner != c.caller.Owner || s.Package != c.caller.Package ||
			(s.Task != c.caller.Task && sameGroup(c)) {
			continue
		} else if s.Kind == stalls.Send || (q.service && (q.isEntered(s) || s.is(stalls.Loop))) {
			break
		} else if s.writes() && !(q.service && fault.IsClient(c.From)) {
			wrote = s
			a.leads = append(a.leads, lead{step: s, far: toField})
		} else if s.tests() && !s.Helper {
			a.step = s
		}
	}
	a.step, a.leads = cmp.Or(wrote, a.step), append(a.leads, lead{step: a.step, far: toLocal})
	a.leads = append(a.leads, lead{far: toLocal,
		step: first(q.since(c.caller), func(s step) bool { return s.Kind == stalls.Send })})
	return a
}

// An exchange is the last call between two nodes with a certain request and reply.
type exchange struct {
	*call
	times int // how many calls had them, as far back as the journal goes
	since time.Duration
	stuck bool // they have long been repeated
}

// futile returns the recent exchange that says most about a lack of progress, or nil. Best is one
// that is stuck, then one that is open. Among equals it is the one whose handler has got furthest.
func (q *quoter) futile(among func(*call) bool) (best *exchange) {
	var top []int
	for _, e := range q.exchanges(among) {
		layer := 0
		lines := map[*stalls.Note]bool{}
		if e.reply == nil {
			layer = 1
		} else if e.stuck {
			layer = 2
		}
		for s := range q.between(e.delivered, e.replied) {
			if s.Task == e.handler.Task {
				lines[s.Note] = true
			}
		}
		if rank := []int{layer, len(lines), e.delivered}; slices.Compare(rank, top) > 0 {
			best, top = e, rank
		}
	}
	return best
}

// exchanges returns the recent ones that are stuck or the last on their link, without routine, and
// those that have long been open.
func (q *quoter) exchanges(among func(*call) bool) (all []*exchange) {
	type link struct{ from, to, method string }
	type content struct {
		link
		request, reply uint64
	}
	last := map[link]*exchange{}
	same := map[content]*exchange{}
	for _, c := range q.calls {
		l := link{c.From, c.To, c.Method}
		at := q.steps[c.delivered].At
		switch {
		case c.handler.none() && c.caller.none(), c.OneWay, !among(c):
		case q.isOpen(c):
			last[l] = &exchange{call: c}
		case c.returned > 0 && c.reply != nil:
			key := content{l, c.Sum, c.reply.Sum}
			e := cmp.Or(same[key], &exchange{since: at})
			e.call, e.times, e.stuck = c, e.times+1, e.times > 1 && at-e.since >= long
			last[l], same[key] = e, e
		}
	}
	all = slices.Collect(maps.Values(last))
	for _, e := range same {
		if e.stuck {
			all = append(all, e)
		}
	}
	return slices.DeleteFunc(all, func(e *exchange) bool {
		return e.reply != nil && (q.At-q.steps[e.returned].At >= recent || q.isRoutine(e.call))
	})
}

// isRoutine reports whether a call is one that a healthy system repeats for ever.
func (q *quoter) isRoutine(c *call) bool {
	return c.reply != nil && slices.ContainsFunc(q.Routine,
		func(is func(_, _ *labrpc.Event) bool) bool { return is(c.Event, c.reply) })
}

// busiest returns the sending of the last request of the method that has lately been called most.
func (q *quoter) busiest() act {
	var most *call
	count := map[string]int{}
	for _, c := range q.calls {
		if q.At-q.steps[c.delivered].At < recent {
			count[c.Method]++
			if count[c.Method] >= count[cmp.Or(most, c).Method] {
				most = c
			}
		}
	}
	if most == nil {
		return act{}
	}
	return q.sent(most.Event)
}
