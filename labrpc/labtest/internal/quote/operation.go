package quote

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// A service decides in its applier, and answers in its handler. This file follows a reply back to
// the execution of its operation.

// handling yields the steps of a call's handler in the service, the latest first.
func (j *journal) handling(c *call) iter.Seq[step] {
	return func(yield func(step) bool) {
		for s := range j.since(j.finalOf[c.handler.Task]) {
			if s.index < c.delivered || (!j.raft[s.Package] && !yield(s)) {
				return
			}
		}
	}
}

// handOff returns the step by which an applier has passed a result to a call's handler: a send,
// a return from DoOp, or else a write to what the handler has read after its wait.
func (j *journal) handOff(c *call) (write step) {
	key := j.key(c)
	fits := func(s step) bool {
		return s.index > c.delivered && j.appliers[s.Task] && s.Owner == c.handler.Owner
	}
	seen := map[*stalls.Note]bool{}
	for s := range j.handling(c) {
		if seen[s.Note] { // it polls
			continue
		}
		seen[s.Note] = true
		from := cmp.Or(j.received(s), j.submitted(s))
		if relayed := first(j.since(from), step.resumes); !fits(from) && !relayed.none() {
			from = j.received(relayed) // a third goroutine matches results to handlers
		}
		if fits(from) {
			return from
		}
		for field := range strings.FieldsSeq(s.Reads) {
			if !write.none() || s.writes() || !strings.Contains(field, "#") {
				continue
			}
			wrote := func(w step) bool { return fits(w) && w.writes() && sameElement(w, s, field) }
			// The applier may have executed further entries since.
			write = cmp.Or(j.lastIn(field, c.delivered, s.index, func(w step) bool {
				return wrote(w) &&
					slices.ContainsFunc(j.round(w), func(s step) bool { return s.uses(key) })
			}), j.lastIn(field, c.delivered, s.index, wrote))
		}
	}
	return write
}

// submitted returns the return from DoOp whose result a step has got from the library's rsm.
func (j *journal) submitted(by step) step {
	call := first(j.before(by), func(s step) bool { return s.is(stalls.Enter) || !s.sameLine(by) })
	if !j.service || call.none() || !call.sameLine(by) || !lists(call.Calls, "Submit") {
		return step{}
	}
	return first(j.between(call.index, by.index), func(s step) bool {
		return s.Owner == by.Owner && s.returns() && s.Func == "DoOp" &&
			sameRequest(j.entry(s), call)
	})
}

// sameRequest reports whether two steps may be about one request of Submit and DoOp.
func sameRequest(a, b step) bool {
	x := a.Indices.Of(stalls.Request)
	y := b.Indices.Of(stalls.Request)
	return x == nil || y == nil || x.Value == y.Value
}

// round returns the service's steps for the log entry at which an applier has taken a step, the
// latest first.
func (j *journal) round(at step) (all []step) {
	starts := func(s step) bool {
		return !j.raft[s.Package] && (j.isEntered(s) || (s.resumes() && !j.prev(s).offers()))
	}
	for s := range j.after(at) {
		if starts(s) {
			break
		}
		at = s
	}
	for s := range j.since(at) {
		if !j.raft[s.Package] {
			all = append(all, s)
		}
		if starts(s) {
			break
		}
	}
	return all
}

// origins returns the steps that have made the values of a reply. steps are those of its handler
// and its execution. It leaves out the lines that only pass a value on.
func (j *journal) origins(c *call, steps []step) (all []step) {
	open := slices.DeleteFunc(slices.Clone(steps), func(s step) bool { return !s.fills() })
	for seen := map[step]bool{}; len(open) > 0 && len(seen) < 4*mostLeads; open = open[1:] {
		s := open[0]
		if seen[s] || j.raft[s.Package] || s.index < c.delivered {
			continue
		}
		seen[s] = true
		from := j.sources(s)
		for _, w := range steps { // a result may wait in a field
			if w.writes() && w.Task != s.Task && w.index < s.index && lists(s.Reads, w.field()) {
				from = append(from, w)
			}
		}
		constant := s.Reads == "" && len(from) == 0 && !s.begins() && s.Calls == ""
		passes := s.Helper && slices.ContainsFunc(from, step.returns)
		if !j.isIncidental(s) && (constant || (s.reads(j.mutable) && !passes)) {
			all = append(all, s)
		}
		open = append(open, from...)
	}
	return all
}

// answered returns what has decided a service's reply: the lines that made its values, and the
// conditions and writes of its execution. c may be nil.
func (j *journal) answered(c *call) (a act) {
	if c == nil || c.handler.none() {
		return a
	}
	key := j.key(c)
	handOff := j.handOff(c)
	seen := map[*stalls.Note]bool{}
	steps := slices.Concat(j.round(handOff), slices.Collect(j.handling(c)))
	// The candidates for the act's own line, the best first.
	var (
		keyed   step // uses the request's key
		read    step // reads state for the reply
		wrote   step // writes state, for a request without a key
		made    step // puts a constant into the reply, such as an error
		decided step // is the applier's last condition
	)
	origins := j.origins(c, steps)
	isRead := j.text(c.Event, valueField) == "" &&
		!first(j.handling(c), func(s step) bool { return s.uses(key) }).none()
	for _, s := range steps {
		switch origin := slices.Contains(origins, s); {
		case seen[s.Note], j.isIncidental(s), s.is(stalls.Enter):
		case s.uses(key) && s.writes() && isRead: // another entry of the batch
		case s.uses(key) && !keyed.writes() && (s.writes() || s.index > keyed.index):
			keyed = s
		case origin && s.Reads != "" && !s.writes():
			read = cmp.Or(read, s)
			a.leads = append(a.leads, lead{step: s, far: toGuard})
		case origin && s.Reads == "" && j.prev(s).governs(s) && j.prev(s).True:
			made = cmp.Or(made, s)
		case s.writes():
			a.leads = append(a.leads, lead{step: s, far: toExecution})
			if key == "" {
				wrote = cmp.Or(wrote, s)
			}
		case origin && decided.none() && key != "":
			made = cmp.Or(made, s)
		case s.tests() && (j.usesState(s) || s.Task == c.handler.Task):
			l := lead{step: s, far: toExecution}
			if s.Task != c.handler.Task {
				decided = cmp.Or(decided, s)
				if s.reads(j.mutable) && s.keys() == nil {
					l.far = toLocal // such as the test for a duplicate, or for the shard's state
				}
			}
			a.leads = append(a.leads, l)
		}
		seen[s.Note] = true
	}
	if len(a.leads) > 0 {
		decided = cmp.Or(decided, a.leads[0].step)
	}
	filled := first(j.handling(c), step.fills)
	if !j.hasWaited(c) { // so the handler has decided to do without the log
		a.leads = append(a.leads, lead{step: filled, far: toGuard, shown: true})
	} else if handOff.none() { // something else may have ended its wait, such as a timer
		a.leads = append(a.leads, lead{step: first(j.handling(c), step.resumes), shown: true})
	}
	a.step = cmp.Or(keyed, read, wrote, made, decided, filled, c.handler)
	a.heading = contract.Say("%s handled %s of %s", c.To, short(c.Method), c.From)
	return a
}

// awaited returns how a handler has come to take a result for its own.
func (j *journal) awaited(c *call) act {
	handOff := j.handOff(c)
	a := act{step: first(j.handling(c), step.resumes), leads: []lead{{step: handOff, shown: true}},
		heading: contract.Say("%s stopped waiting for %s of %s", c.To, short(c.Method), c.From)}
	for s := range j.handling(c) {
		if (s.index > a.index && s.tests()) || s.fills() {
			a.leads = append(a.leads, lead{step: s, shown: true, far: toGuard})
		}
	}
	for _, s := range j.round(handOff) {
		if s.governs(handOff) && !s.mentions(bookkeeping) {
			a.leads = append(a.leads, lead{step: s, shown: true, far: toGuard})
		}
	}
	return a
}

// requested returns the sending of a request by a client or another group.
func (j *journal) requested(c *call) act {
	s := j.sender(c)
	return act{step: s, heading: contract.Say("%s sent %s", c.From, short(c.Method))}
}
