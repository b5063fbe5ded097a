package quote

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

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

// standstill quotes why something has not happened: goroutines that are stuck, the calls that
// repeat in vain, and the timers that should start something.
func (q *quoter) standstill() {
	if q.stuck(); q.culprit != "" { // all else only waits for it
		return
	}
	for i, c := range q.futile() {
		own, guess := q.executed(c)
		ending, executed := q.ending(c), own.or(guess)
		switch {
		case c.replied == 0:
			waits := q.last(0, q.end(), func(s step) bool {
				return s.Task == c.handler.Task && s.quotable() && !s.Helper
			})
			q.add(contract.Say("%s has not answered %s of %s, and got this far", c.To, c.name(),
				c.From), waits, own)
			q.meanwhile(guess)
		case i > 0 && q.service:
			// A client's call that nobody executed may just have reached a follower.
			if !fault.IsClient(c.From) || !executed.none() {
				q.add(c.answered(), own.or(ending))
				q.meanwhile(guess)
				q.missing(executed.or(ending))
			}
		case i > 0:
			q.add(c.answered(), ending)
			q.reacted(c)
		case q.service:
			q.add(c.answered(), ending, own)
			q.meanwhile(guess)
			served := !executed.none() && !executed.exits() // so the clerk may refuse a good reply
			if !fault.IsClient(c.From) || served || q.insists(c) {
				q.reacted(c)
			}
			q.missing(executed.or(ending))
		default:
			q.exchange(c)
		}
	}
	q.timers()
}

// insists reports whether a client has lately sent all its requests to one server. Otherwise a
// clerk that is refused can only try the next server, or give up, and its lines say nothing.
func (q *quoter) insists(c *call) bool {
	n := 0
	for _, o := range q.calls {
		if o.From == c.From && q.At-q.steps[o.delivered].At < recent {
			if n++; o.To != c.To {
				return false
			}
		}
	}
	return n > 1
}

// reacted quotes what a caller has made of a reply, or else why it has sent the request.
func (q *quoter) reacted(c *call) {
	if reaction := q.reaction(c); !reaction.none() {
		before := q.last(c.returned, reaction.index,
			func(s step) bool { return s.Task == reaction.Task && s.writes() })
		q.add(contract.Say("%s took the reply", c.From), reaction, q.effect(reaction).or(before))
	} else {
		q.requested(c)
	}
}

// requested quotes why a caller has sent a request.
func (q *quoter) requested(c *call) {
	q.add(contract.Say("%s decided to send that %s", c.From, c.name()), q.request(c))
}

// exchange quotes a call of Raft that makes no progress. If the handler returns early, that
// follows from the state of either side. Otherwise the request or the use of the reply may be
// wrong.
func (q *quoter) exchange(c *call) {
	ending := q.ending(c)
	q.add(c.answered(), ending, q.inner(ending))
	q.reacted(c)
	if !ending.exits() {
		q.requested(c)
		if !ending.True && ending.decides() {
			q.wrote(q.source(ending, ending.index))
		}
		return
	}
	q.repeated(c, q.reaction(c).or(q.request(c)))
	q.wrote(q.source(ending, ending.index))
	if ending.Owner.Restarted {
		q.readBack(q.loaded(ending.Owner, ending.index))
	}
}

// missing quotes the last write to the state on which a service has decided, and the last removal
// from it. A later write to a field that the same function tests may have left that state behind.
func (q *quoter) missing(decision step) {
	if decision.none() || !decision.decides() {
		return
	}
	w := q.source(decision, decision.index)
	if w.none() || isBookkeeping(w.What) {
		return
	}
	q.wrote(w, q.last(0, w.index, func(s step) bool {
		return s.Owner == w.Owner && s.What == w.What && strings.HasPrefix(s.Code, "delete(")
	}))
	passed := q.last(q.round(decision), decision.index, func(s step) bool {
		return s.Task == decision.Task && s.Func == decision.Func && s.decides() && s.What != ""
	})
	if later := q.source(passed, decision.index); later.index > w.index &&
		!isBookkeeping(later.What) {
		q.wrote(later)
	}
}

// repeated quotes why a caller repeats a request that is refused: its last write to each field on
// which it has decided. A leader keeps many of these per follower, so writes after a reply of the
// same server come first, with the decision that took the reply.
func (q *quoter) repeated(c *call, decision step) {
	if decision.none() {
		return
	}
	for field := range strings.FieldsSeq(decision.What) {
		writes := func(s step) bool {
			return s.Owner == decision.Owner && s.writes() && s.What == field
		}
		w := q.last(0, decision.index, writes)
		var took step
		for _, o := range slices.Backward(q.calls) {
			if o.To != c.To || o.caller.none() || o.caller.Owner != decision.Owner {
				continue
			}
			from, to := o.returned, q.ended(o.returned)
			own := func(s step) bool { return s.Task == o.caller.Task }
			if x := q.last(from, to, func(s step) bool { return own(s) && writes(s) }); !x.none() {
				w, took = x, q.last(from, x.index, func(s step) bool {
					return own(s) && s.decides() && s.Func == o.caller.Func
				})
				break
			}
		}
		if !w.none() && field != "me" && field != "peers" {
			q.add(contract.Say("%s changed %s, on which it decides", c.From, field), w, took)
		}
	}
}

// An outcome is how a call has ended: the last decisions of its handler and of its caller.
type outcome struct {
	handler, caller         *stalls.Note
	handlerTrue, callerTrue bool
	open                    bool // it has not ended
}

// futile returns up to two of the last calls, of different methods. Calls that end as they did
// while all was well say little, so it prefers the outcomes that have appeared last in the run.
func (q *quoter) futile() (chosen []*call) {
	first, latest := map[outcome]int{}, map[outcome][]*call{}
	for i, c := range q.calls {
		open := c.replied == 0 && !c.OneWay
		if c.handler.none() || open && (q.At-c.handler.At < long || !c.handler.Owner.Alive()) ||
			!open && c.returned == 0 || q.Server != "" && c.To != q.Server && c.From != q.Server {
			continue
		}
		key := outcome{open: true}
		if !open {
			h, r := q.ending(c), q.reaction(c)
			key = outcome{h.Note, r.Note, h.True, r.True, false}
		}
		if _, seen := first[key]; !seen {
			first[key] = i
		}
		if open || q.At-c.handler.At < recent {
			latest[key] = append(latest[key], c)
		}
	}
	rank := map[*call]int{}
	for key, calls := range latest {
		c := lastInChain(calls)
		if rank[c], chosen = first[key], append(chosen, c); key.open && !q.abandoned(c) {
			rank[c] = len(q.calls)
		}
	}
	slices.SortFunc(chosen, func(a, b *call) int { return cmp.Compare(rank[b], rank[a]) })
	if len(chosen) > 0 {
		top := chosen[0]
		chosen = slices.DeleteFunc(chosen,
			func(c *call) bool { return c != top && c.Method == top.Method })
	}
	return chosen[:min(2, len(chosen))]
}

// abandoned reports whether a clerk has given up a call, and has had a reply to another since.
func (q *quoter) abandoned(c *call) bool {
	return fault.IsClient(c.From) && slices.ContainsFunc(q.calls, func(o *call) bool {
		return o.From == c.From && o.delivered > c.delivered && o.returned > 0
	})
}

// lastInChain returns the last of some calls with one outcome, if possible one to a group that
// makes none of them. A group that waits for a shard itself is not why others wait for it.
func lastInChain(calls []*call) *call {
	callers := map[string]bool{}
	for _, c := range calls {
		callers[path.Dir(c.From)] = true
	}
	for _, c := range slices.Backward(calls) {
		if !callers[path.Dir(c.To)] {
			return c
		}
	}
	return calls[len(calls)-1]
}

// timer matches a receive from a timer's channel.
var timer = regexp.MustCompile(`(?i)time|tick|\.C\b`)

// timers quotes the last two different decisions with which a server's loop ended a round that a
// timer had begun, and no message.
func (q *quoter) timers() {
	type task struct {
		last  step
		timed bool // its present round
		round int  // the position of that round's decision, from 1
	}
	var decisions []step
	tasks, message := map[int32]task{}, time.Duration(-1)
	for i := range q.steps {
		s := q.at(i)
		if s.none() {
			message = s.At
			continue
		}
		t := tasks[s.Task]
		if !t.last.none() && t.last.At < s.At && !s.Delayed {
			t.round, t.timed = 0, s.At != message && t.last.What != "Call" &&
				(s.Kind != stalls.Resume || timer.MatchString(s.Code))
		}
		if t.last = s; t.timed && s.decides() && s.Owner.Process != nil &&
			!q.ofClerk(s) && q.concerns(s) {
			if t.round == 0 {
				decisions = append(decisions, s)
				t.round = len(decisions)
			}
			decisions[t.round-1] = s
		}
		tasks[s.Task] = t
	}
	if len(decisions) == 0 {
		return
	}
	last := decisions[len(decisions)-1]
	decisions = slices.DeleteFunc(decisions,
		func(s step) bool { return s.sameLine(last) || last.At-s.At > recent })
	steps := append(decisions[max(0, len(decisions)-1):], last)
	if other := steps[0]; other.Owner != last.Owner {
		defer q.add(contract.Say("%s decided after a timer", other.node()), other)
		steps = steps[1:]
	}
	q.add(contract.Say("%s decided after a timer", last.node()), steps...)
}
