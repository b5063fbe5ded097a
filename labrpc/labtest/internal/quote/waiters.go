package quote

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/trace"
)

// This file finds who waits at the end of a run, and says what has come back to them.

// lastTries is how many tries show what a waiter is doing: two rounds of five servers.
const lastTries = 10

// A waiter is a client within an operation, or a server that has long been repeating a request.
type waiter struct {
	*call                   // the last try
	tries []*call           // in order
	op    *stalls.Operation // nil for a server
}

// waiters returns those of the run. Clients come first: one that the check names, one whose server
// is up, and among equals the earliest.
func (q *quoter) waiters() (all []waiter) {
	type job struct {
		from, group, method string
		request             uint64
	}
	jobs := map[job][]*call{}
	for _, c := range q.requests {
		id := job{from: c.From}
		if !fault.IsClient(c.From) {
			id = job{c.From, group(c.To), c.Method, c.Sum}
		}
		jobs[id] = append(jobs[id], c)
	}
	ranks := map[*call][]int{}
	for _, tries := range jobs {
		if w, waits := q.waiterOf(tries); waits {
			all, ranks[w.call] = append(all, w), []int{rank(w.op != nil),
				rank(names(q.What, func(name string) bool { return name == w.From })),
				rank(!q.isDown(w.To)), w.tries[0].sent}
		}
	}
	slices.SortFunc(all,
		func(a, b waiter) int { return slices.Compare(ranks[a.call], ranks[b.call]) })
	return all
}

// waiterOf returns the sender of some calls, and whether it still waits.
func (q *quoter) waiterOf(calls []*call) (w waiter, waits bool) {
	last := calls[len(calls)-1]
	send := q.sender(last)
	if send.none() && len(calls) > 1 { // the library's clerk may be making the call
		send = calls[len(calls)-2].caller
	}
	switch op := send.Op; {
	case send.none() || !send.Owner.Alive():
	case op != nil && !q.isOver(op) && q.At-op.At >= long/4:
		calls = slices.DeleteFunc(calls, func(c *call) bool { return !q.isOf(c, op) })
		w.op, w.tries = op, q.withoutRoutine(calls)
		if n := len(w.tries); n == 0 || w.tries[n-1].returned > 0 && q.age(w.tries[n-1]) > recent {
			w.tries = calls // it has gone on to polling
		}
	case !fault.IsClient(last.From) &&
		(q.isOpen(last) || (q.age(last) < recent && q.age(calls[0])-q.age(last) >= long)):
		w.tries = q.withoutRoutine(calls)
	}
	w.call = lastOf(w.tries, func(*call) bool { return true })
	return w, w.call != nil
}

// age returns how long before the failure a request was sent.
func (q *quoter) age(c *call) time.Duration { return q.At - q.steps[c.sent].At }

// rank sorts what is preferred first.
func rank(preferred bool) int {
	if preferred {
		return 0
	}
	return 1
}

// names reports whether an argument of a message fits.
func names(m contract.Message, fits func(string) bool) bool {
	return fits(m.Text) ||
		slices.ContainsFunc(m.Args, func(arg contract.Message) bool { return names(arg, fits) })
}

// withoutRoutine leaves out the calls to a group that the caller polls, except for an open one.
func (q *quoter) withoutRoutine(calls []*call) (rest []*call) {
	polled := map[string]bool{}
	for _, c := range calls {
		polled[group(c.To)] = polled[group(c.To)] || q.isRoutine(c)
	}
	for _, c := range calls {
		if !polled[group(c.To)] || q.isOpen(c) {
			rest = append(rest, c)
		}
	}
	return rest
}

// isOpen reports whether a handler has long been running.
func (q *quoter) isOpen(c *call) bool {
	return c.reply == nil && !c.handler.none() && c.handler.Owner.Alive() &&
		q.At-c.handler.At >= long
}

func (j *journal) isDown(server string) bool {
	s := first(slices.Values(j.final), func(s step) bool { return s.node() == server && !s.Dead })
	return !s.none() && !s.Owner.Alive()
}

// leader returns the server that has last acted as the leader of a server's group.
func (j *journal) leader(of string) string {
	c := lastOf(j.calls, func(c *call) bool {
		return sameGroup(c) && group(c.To) == group(of) && !strings.Contains(c.Method, "Vote")
	})
	if c == nil {
		return of
	}
	return c.From
}

// reach returns a number that is higher the further a server has got with a request.
func (q *quoter) reach(c *call) int {
	const waited, open = 1000, 2000 // more than a handler has lines
	lines := map[*stalls.Note]bool{}
	for s := range q.handling(c) {
		lines[s.Note] = true
	}
	if q.isOpen(c) {
		return open
	} else if q.hasWaited(c) {
		return waited + len(lines)
	}
	return len(lines)
}

// asked says what has come back for a waiter's last tries, and returns the one that got furthest.
func (q *quoter) asked(w waiter) *call {
	best := w.call
	latest := map[string]*call{}
	tries := slices.DeleteFunc(slices.Clone(w.tries),
		func(c *call) bool { return c.Method != w.Method || group(c.To) != group(w.To) })
	for _, c := range tries[max(0, len(tries)-lastTries):] {
		if latest[c.To] == nil || c.failed || c.returned > 0 || q.age(c) >= long {
			latest[c.To], best = c, c
		}
	}
	who := contract.Verbatim(w.From)
	if w.op != nil {
		who = contract.Say("%s, in %s for %v,", w.From, w.op.Func, Round(q.At-w.op.At))
	}
	sends := len(slices.DeleteFunc(tries, func(c *call) bool { return c.Copy > 0 }))
	if sends <= 1 {
		q.tell(contract.Say("%s has sent %s, and got", who, short(w.Method)))
	} else {
		q.tell(contract.Say("%s has sent %s at least %d times, and last got", who, short(w.Method),
			sends))
	}
	var outcomes []contract.Message
	servers := map[string][]contract.Message{}
	for _, to := range slices.Sorted(maps.Keys(latest)) {
		if cmp.Or(q.reach(latest[to])-q.reach(best), rank(to != q.leader(to))) > 0 {
			best = latest[to]
		}
		m := q.outcome(latest[to])
		servers[m.String()] = append(servers[m.String()], contract.Verbatim(to))
		if len(servers) > len(outcomes) {
			outcomes = append(outcomes, m)
		}
	}
	for _, m := range outcomes {
		q.tell(contract.Say("  from %s: %s", contract.Join(", ", servers[m.String()]...), m))
	}
	return best
}

// outcome says what has come back for a call.
func (q *quoter) outcome(c *call) contract.Message {
	switch {
	case c.returned > 0:
		return q.replyOf(c)
	case q.isDown(c.To):
		return contract.Say("no reply (the server is down)")
	case q.isOpen(c):
		return contract.Say("no reply (the handler has not returned)")
	}
	return contract.Say("no reply")
}

// replyOf returns a call's reply in a few words: its Err, or else its fields.
func (j *journal) replyOf(c *call) contract.Message {
	const most = 44 // characters
	text := []rune(j.text(c.reply, errField))
	if body := j.body(c.reply); !body.IsValid() {
		return contract.Say("no reply")
	} else if len(text) == 0 {
		text = []rune(string(trace.AppendValue(nil, body.Interface(), most)))
	}
	if len(text) > most {
		text = append(text[:most], '…')
	}
	return contract.Verbatim(trace.Printable(string(text)))
}
