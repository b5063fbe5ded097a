package quote

import (
	"cmp"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/stalls"
)

// answered returns the call whose reply is the failure: the one from which the goroutine that has
// noticed it has just returned, or else the one that the check names. It may return nil.
func (q *quoter) answered() *call {
	for _, c := range slices.Backward(q.calls) {
		if c.returned == 0 || q.steps[c.returned].At != q.At {
			continue
		}
		// A clerk that is not instrumented takes no steps.
		if c.caller.none() && fault.IsClient(c.From) && q.Task != 0 ||
			!c.caller.none() && c.caller.Task == q.Task {
			return c
		}
	}
	return q.lastCall(q.Server, q.Method)
}

// lastReturned returns the call whose reply a client has got last by a time, or nil.
func (q *quoter) lastReturned(by time.Duration) (last *call) {
	for _, c := range q.calls {
		if fault.IsClient(c.From) && c.returned > 0 && q.steps[c.returned].At <= by &&
			(last == nil || c.returned > last.returned) {
			last = c
		}
	}
	return last
}

// answer quotes how a wrong answer came about: in the handler, in the goroutine that executed the
// request, in the server's data, and in the clerk.
func (q *quoter) answer(c *call) {
	blamed := c
	if b := q.lastReturned(q.Blamed); b != nil && q.steps[b.returned].At == q.Blamed {
		blamed = b
	}
	q.retried(blamed)
	if h := c.handler; !h.none() {
		own, guess := q.executed(c)
		ending, executed := q.ending(c), own.or(guess)
		basis := q.basisOf(c)
		// The handler's first line says nothing, nor does its test of another goroutine's result.
		if ending.Handler || ending.tests() && ending.What == "" &&
			basis.permission.Task != h.Task {
			ending = basis.permission.or(ending)
		}
		filled := q.last(c.delivered, c.replied, func(s step) bool { // by a function that it calls
			return s.Task == h.Task && s.Kind == stalls.Fill && s.Func != h.Func
		})
		end, steps := max(c.replied, c.delivered), []step{ending, own}
		// A restore or an install needs room.
		if executed.none() || !q.hasRestored(h.Owner, end) && q.installed(h.Owner, end).none() {
			steps = append(steps, q.guard(filled).or(q.woke(c)))
		}
		q.add(c.answered(), steps...)
		q.meanwhile(guess)
		if !q.replySource(c) {
			q.data(h.Owner, end)
		}
		q.add(contract.Say("%s computed a condition above", c.To), q.inner(executed),
			q.inner(ending))
		q.agreement(c, basis)
	}
	if c.returned > 0 && q.steps[c.returned].At == q.At { // otherwise it has not used this reply
		q.add(contract.Say("%s took the reply", c.From), q.reaction(c))
	}
}

// clerk quotes how the client that the check names has ended the blamed operation, or else its
// last one: what it returned, and what it made of the replies. It reports whether it has a step.
func (q *quoter) clerk() bool {
	at := cmp.Or(q.Blamed, q.At)
	own := func(s step) bool {
		return s.At == at && s.quotable() && !s.Helper && q.ofClerk(s) &&
			(s.node() == q.Server || !fault.IsClient(s.node())) // the scenario may be the client
	}
	// Its next operation may have begun in the same instant.
	last := q.last(0, q.end(), func(s step) bool { return own(s) && s.Kind == stalls.Return }).
		or(q.last(0, q.end(), own))
	if last.none() {
		return false
	}
	if c := q.lastReturned(at); c != nil && c.From == q.Server && c.caller.At == at {
		q.retried(c)
	}
	q.add(contract.Say("the clerk of %s chose its result", q.Server), last,
		q.last(q.round(last), last.index,
			func(s step) bool { return s.Task == last.Task && s.decides() }))
	return true
}

// woke returns where a handler last got a result from another goroutine. That is where it must
// check that the result is its own.
func (j *journal) woke(c *call) step {
	return j.last(c.delivered, c.replied, func(s step) bool {
		return s.Task == c.handler.Task && s.Kind == stalls.Resume && s.What != "Call" &&
			s.What != "a send"
	})
}

// answered returns the heading for the lines of a call's handler.
func (c *call) answered() contract.Message {
	return contract.Say("%s answered %s of %s", c.To, c.name(), c.From)
}

// retried quotes how a clerk has decided on the replies to a request that it has sent more than
// once. Only the clerk knows that an earlier attempt may have had an effect.
func (q *quoter) retried(c *call) {
	if !fault.IsClient(c.From) {
		return
	}
	last, request := q.reaction(c), c.Body()
	for _, o := range slices.Backward(q.calls) {
		if last.none() || o.From != c.From || o.delivered >= c.delivered {
			continue
		} else if o.Method != c.Method || !reflect.DeepEqual(o.Body(), request) {
			return
		}
		// A follower that refuses at once has done nothing.
		earlier := q.reaction(o)
		if !earlier.none() && !earlier.sameLine(last) && o.replied > 0 &&
			q.steps[o.replied].At > q.steps[o.delivered].At {
			q.add(contract.Say("%s sent %s more than once, and decided on the replies", c.From,
				c.name()), last, earlier)
			return
		}
	}
}

// executed returns the decision with which another goroutine of the server, such as its applier,
// ended its work for a handler. That goroutine works for other calls, too. So the decision is the
// call's own only if the goroutine then sent on the handler's channel. Otherwise executed returns
// a guess, which [quoter.meanwhile] quotes.
func (q *quoter) executed(c *call) (own, guess step) {
	if !q.service {
		return
	}
	to := cmp.Or(c.replied, q.end())
	handlers := map[int32]bool{}
	for _, o := range q.calls {
		if o.To == c.To {
			handlers[o.handler.Task] = true
		}
	}
	beside := func(s step) bool { return s.Owner == c.handler.Owner && !handlers[s.Task] }
	channels := q.channelsOf(c, handlers)
	if send := q.last(c.delivered, to, func(s step) bool {
		return beside(s) && channels[s.Channel]
	}); !send.none() {
		return q.ruling(c, send), step{}
	}
	last := q.last(c.delivered, to, func(s step) bool {
		return beside(s) && s.Kind == stalls.Wait && s.What == "a send"
	}).or(q.last(c.delivered, to, func(s step) bool { return beside(s) && s.writes() }))
	if !last.none() {
		guess = q.ruling(c, last)
	} else if c.replied == 0 { // it has never got that far
		guess = q.last(c.delivered, to, func(s step) bool { return beside(s) && s.decides() })
	}
	return step{}, guess
}

// channelsOf returns the channels that a call's handler has used, and no other receiver meanwhile.
// handlers has the goroutines of all handlers of the server.
func (j *journal) channelsOf(c *call, handlers map[int32]bool) map[int32]bool {
	own, shared := map[int32]bool{}, map[int32]bool{}
	for i, to := c.delivered, cmp.Or(c.replied, j.end()); i < to; i++ {
		switch s := j.at(i); {
		case s.Channel == 0 || s.Owner != c.handler.Owner:
		case s.Task == c.handler.Task:
			own[s.Channel] = own[s.Channel] || s.What != "a send"
		case handlers[s.Task] || s.What == "a receive":
			shared[s.Channel] = true
		}
	}
	maps.DeleteFunc(own, func(channel int32, _ bool) bool { return shared[channel] })
	return own
}

// ruling returns how a goroutine has decided on the one command that it ends with a step: its last
// early exit, or else its last decision. That some handler waits for the result says least.
func (j *journal) ruling(c *call, end step) step {
	find := func(fits func(step) bool) step {
		return j.last(max(c.delivered, j.round(end)), end.index,
			func(s step) bool { return s.Task == end.Task && s.decides() && fits(s) })
	}
	findsWaiter := func(s step) bool {
		return !end.writes() && s.encloses(end) && !strings.Contains(s.Code, "&&")
	}
	return find(step.exits).or(find(func(s step) bool { return !findsWaiter(s) }),
		find(findsWaiter))
}

// meanwhile quotes a guess of [quoter.executed].
func (q *quoter) meanwhile(guess step) {
	q.add(contract.Say("%s ran this meanwhile, perhaps for another call", guess.node()), guess)
}

// bookkeeping matches the fields of a server that hold none of its clients' data.
var bookkeeping = regexp.MustCompile(
	`(?i)wait|notif|pending|queue|chan|chs?$|applied|index|result|leader|ends$|dead|^n$`)

// noChannel matches the words that only end like the name of a channel.
var noChannel = regexp.MustCompile(`(?i)(epoch|batch|branch)s?$`)

func isBookkeeping(field string) bool {
	return bookkeeping.MatchString(noChannel.ReplaceAllString(field, "_"))
}

// sessions matches the fields in which a server remembers the requests that it has executed.
var sessions = regexp.MustCompile(`(?i)seq|^last|dup|session|request|client`)

var constructor = regexp.MustCompile(`^(Start|Make|New)`)

// data quotes a process's last write to its data before an index, with the decision that led
// there, and where it has read that data back from a snapshot or installed a shard.
func (q *quoter) data(o *stalls.Owner, before int) {
	isData := func(s step) bool {
		return s.Owner == o && s.writes() && !isBookkeeping(s.What) &&
			!constructor.MatchString(s.Func)
	}
	w := q.last(0, before, func(s step) bool {
		return isData(s) && strings.Contains(strings.ToLower(s.Code), "key")
	}).or(q.last(0, before, func(s step) bool {
		return isData(s) && !sessions.MatchString(s.What)
	}), q.last(0, before, isData))
	guard := q.guard(w)
	// Another function may have computed the value since, as a controller's rebalancing does.
	computed := q.last(guard.index, w.index, func(s step) bool {
		return !guard.none() && s.Task == w.Task && s.Func != w.Func &&
			(s.decides() || s.writes() || s.Kind == stalls.Local)
	})
	q.unordered(w)
	steps, install := []step{w, guard}, q.installed(o, before)
	if !q.hasRestored(o, before) && install.none() {
		steps = append(steps, q.inner(w).or(computed))
	}
	q.add(contract.Say("%s had written to its data", o.Name), steps...)
	// A restart says more than an install, and so does a snapshot that came after the install.
	if install.none() || o.Restarted || q.loaded(o, before).At > install.At {
		q.restored(o, before)
	}
	q.install(install)
}

// unordered quotes the loops over maps with which a goroutine may have computed what it wrote.
// Each replica may run them in another order.
func (q *quoter) unordered(w step) {
	if w.none() {
		return
	}
	var loops []step
	for i, from := q.ended(w.index)-1, q.round(w); i >= from; i-- {
		if s := q.at(i); !s.none() && s.Task == w.Task && s.Kind == stalls.Range &&
			!slices.ContainsFunc(loops, func(l step) bool { return l.Func == s.Func }) {
			loops = append(loops, s)
		}
	}
	q.add(contract.Say("%s ranged over a map, in an order that may differ by server", w.node()),
		loops[:min(2, len(loops))]...)
}

// running quotes what the goroutine that has noticed the failure has just done in the code under
// test, which called the suite or returned to it. It reports whether there is any such step.
func (q *quoter) running() bool {
	own := func(s step) bool { return s.Task == q.Task }
	last := q.last(0, q.end(), func(s step) bool { return own(s) && s.quotable() && !s.Helper })
	// A clerk that ends without a reply has given up, and the servers' lines say why.
	if last.none() || last.At != q.At || q.ofClerk(last) && q.lastReturned(q.At) != nil {
		return false
	}
	from := q.began(last.index)
	q.add(contract.Say("%s has just run", last.node()), last,
		q.last(from, q.end(), func(s step) bool { return own(s) && s.decides() }))
	woke := q.last(from, q.end(), func(s step) bool {
		return !own(s) && s.Owner == last.Owner && s.Kind == stalls.Wait && s.What == "a send"
	})
	q.add(contract.Say("another goroutine of %s had sent", last.node()), q.guard(woke), woke)
	q.restored(last.Owner, q.end())
	return true
}
