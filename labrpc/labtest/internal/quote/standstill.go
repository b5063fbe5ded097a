package quote

import (
	"cmp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// This file tells a service's standstill from the operation that is stuck: who waits, whom it has
// asked, and what that server waits for in turn. It quotes no goroutine off that chain.

// stuck returns the acts on the chain, from its end. It returns nil if no client waits.
func (q *quoter) stuck() (acts []act) {
	const mostHops = 3
	all := q.waiters()
	if all == nil || all[0].op == nil {
		return nil
	}
	q.findRoles()
	var c *call
	about := all[0].call
	for i, hops := 0, 0; i >= 0 && hops < mostHops; hops++ {
		c = q.asked(all[i])
		if q.shardsOf(c) != nil {
			about = c
		}
		// Of the hop before, only the refusal stays.
		acts = slices.Concat(q.served(c), []act{q.retried(all[i], c)}, acts[:min(1, len(acts))])
		all = slices.DeleteFunc(all, func(w waiter) bool { return w.From == c.From })
		i = slices.IndexFunc(all, func(w waiter) bool { return q.holdsUp(w, c) })
	}
	q.tell(q.shardHistory(about))
	for _, backlog := range q.Backlogs {
		q.tell(backlog(q.leader(c.To)))
	}
	// A refusal may also follow from how the shard was last sent to the group, or installed.
	if move := q.handOver(c, step{}); move != nil && move.caller.Op != nil && move.From != c.From {
		acts = append(acts, q.took(move), q.answered(move))
	}
	return append(q.raftStuck(c), slices.Insert(acts, min(2, len(acts)), q.pollers(c)...)...)
}

// holdsUp reports whether a waiter may be why a call is stuck. That is so if it is a server of the
// group that has got the call, or if it is moving the call's shard.
func (q *quoter) holdsUp(w waiter, c *call) bool {
	if q.Shards.Of == nil || c.delivered == 0 {
		return false
	}
	return group(w.From) == group(c.To) || (q.key(c) != "" && q.isMoveOf(w.call, c))
}

// Reaches reports whether the chain in the quotes of a standstill has come to a node's group. If
// they have no chain, any node may matter.
func Reaches(quotes []contract.Quote, node string) bool {
	return len(quotes) == 0 || quotes[0].Lines != nil || group(node) == "." ||
		names(quotes[0].Heading, func(name string) bool { return group(name) == group(node) })
}

// retried returns the loop in which a waiter repeats a call.
func (q *quoter) retried(w waiter, c *call) act {
	if q.isOpen(c) && len(w.tries) < lastTries {
		return act{}
	} else if c.caller.none() {
		c = cmp.Or(lastOf(w.tries, func(c *call) bool { return !c.caller.none() }), c)
	}
	a := q.requested(c)
	next := lead{step: q.took(c).step, shown: true}
	if next.tests() { // with a remark, it is not followed
		next.remark = contract.Say("%t", next.True)
	}
	// The loop that retries is the outermost one that has lately gone round.
	var loop step
	lately := w.tries[max(0, len(w.tries)-lastTries)].sent
	for s := range q.since(a.step) {
		if s.index > lately && s.is(stalls.Loop) &&
			(loop.none() || (s.sameFunc(loop) && s.Line < loop.Line) ||
				(!s.sameFunc(loop) && w.op != nil && s.Func == w.op.Func)) {
			loop = s
		}
	}
	a.leads = append(a.leads, next,
		lead{step: loop, shown: true, remark: contract.Say("the loop that retries")})
	return a
}

// served returns the branch that has chosen a reply, or where the handler waits. If no result has
// reached the handler, it adds what the applier has done.
func (q *quoter) served(c *call) []act {
	if c.handler.none() {
		return nil
	}
	answer := q.answered(c)
	if q.isOpen(c) {
		answer = q.unanswered(c)
	}
	applier := func(s step) bool {
		return s.Owner == c.handler.Owner && q.appliers[s.Task] && !q.raft[s.Package]
	}
	switch last := q.last(applier); {
	case last.none(), c.reply != nil && !q.handOff(c).none():
	case q.At-last.At >= long && !q.isIdle(last):
		return []act{{step: last, leads: q.decisions(q.round(last)).leads,
			heading: contract.Say("the applier of %s has got no further", c.To)}, answer}
	case last.index > c.delivered && (q.isOpen(c) || q.hasWaited(c)):
		next := last // the first entry since is most likely that of the request
		for s := range q.between(c.delivered, last.index) {
			if applier(s) && s.applies() {
				next = s
			}
		}
		a := q.decisions(q.round(next))
		a.heading = contract.Say("the applier of %s ran after that request had come", c.To)
		return []act{answer, a}
	}
	return []act{answer}
}

// isIdle reports whether an applier may be waiting for its next entry after a step. A range over
// applyCh has no note for that, so only a send, a request or its own return shows that it is not.
func (j *journal) isIdle(last step) bool {
	return !last.offers() && !last.is(stalls.Send) && last.What != "Wait" &&
		!(last.returns() && first(j.since(last), step.resumes).sameFunc(last))
}

// decisions returns the conditions among some steps, which are the latest first.
func (j *journal) decisions(steps []step) (a act) {
	for _, s := range steps {
		if s.tests() && !s.Helper && len(a.leads) < mostLeads {
			if a.none() || a.mentions(bookkeeping) {
				a.step = s
			}
			a.leads = append(a.leads, lead{step: s, far: toGuard + len(a.leads),
				shown: !s.mentions(bookkeeping)})
		}
	}
	return a
}

// pollers returns the last decisions of the goroutines on which a group's refusal waits: those of
// its leader that send requests, read what the refusal has read, or no longer propose entries.
func (q *quoter) pollers(c *call) (acts []act) {
	if q.Shards.Of == nil || c.reply == nil || c.handler.none() {
		return nil
	}
	refusal := q.answered(c)
	fields := map[string]bool{}
	for _, l := range append(q.leadsTo(refusal), lead{step: refusal.step}) {
		for key := range strings.FieldsSeq(l.Reads) {
			fields[key] = fields[key] || (q.mutable[key] && l.index > c.delivered)
		}
	}
	leader := q.leader(c.To)
	for _, last := range q.final {
		if last.node() != leader || !last.Owner.Alive() || q.appliers[last.Task] {
			continue
		}
		var steps []step
		var oldest step
		related, proposes := false, false
		for s := range q.since(last) {
			if s.Task == last.Task && !q.raft[s.Package] {
				oldest, related = s, related || s.is(stalls.Send) || s.reads(fields)
				proposes = proposes || lists(s.On, "Start#") // it guards a call of Start
				if s.Package == c.handler.Package && (steps == nil || steps[0].At-s.At < long) {
					steps = append(steps, s)
				}
			}
		}
		// A poller has run for long, or since the start. Other goroutines do only one job.
		polls := related && (last.At-oldest.At >= long || q.prev(oldest).Boot)
		hangs := proposes && last.waits() && q.At-last.At >= recent
		if steps == nil || oldest.Handler || (!polls && !hangs) {
			continue
		}
		a := q.decisions(slices.DeleteFunc(slices.Clone(steps), func(s step) bool {
			return s.sameFunc(refusal.step) || q.isIncidental(s)
		}))
		if q.At-steps[0].At >= recent { // it has stopped
			a.step = steps[0]
		}
		a.heading = contract.Say("%s last ran this in the background", leader)
		acts = append(acts, a)
	}
	return acts
}

// raftStuck returns why Raft has not delivered a call's entry: a signal that it has missed, or a
// call that it repeats in vain.
func (q *quoter) raftStuck(c *call) (acts []act) {
	if c.handler.none() || !q.handOff(c).none() {
		return nil
	}
	for _, s := range q.final {
		if s.Owner == c.handler.Owner && q.raft[s.Package] && s.waits() && s.What == "Wait" &&
			q.At-s.At >= long {
			acts = append(acts, q.asleep(s))
		}
	}
	e := q.futile(func(o *call) bool { return sameGroup(o) && group(o.To) == group(c.To) })
	if e != nil && e.stuck {
		acts = append(acts, q.repeated(e)...)
	}
	return acts
}
