package quote

import (
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// longWaits returns the steps at which goroutines of servers have long been waiting. Those of the
// server that the check names come first, and otherwise the latest.
func (q *quoter) longWaits() (waits []step) {
	// Each one costs a search of the journal, and leaked goroutines may be thousands.
	const mostAlike = 4
	type place struct {
		owner *stalls.Owner
		note  *stalls.Note
	}
	seen, alike := map[int32]bool{}, map[place]int{}
	for i := q.end() - 1; i >= 0; i-- {
		s := q.at(i)
		if s.none() || seen[s.Task] {
			continue
		}
		seen[s.Task] = true
		if at := (place{s.Owner, s.Note}); s.Kind == stalls.Wait && q.At-s.At >= long &&
			alike[at] < mostAlike && s.Owner.Alive() && !q.ofClerk(s) {
			waits = append(waits, s)
			alike[at]++
		}
	}
	other := func(s step) bool { return s.node() != q.Server }
	return append(slices.DeleteFunc(slices.Clone(waits), other),
		slices.DeleteFunc(waits, func(s step) bool { return !other(s) })...)
}

// stuck quotes goroutines that should have gone on long ago: one that has missed its wake-up, and
// one whose send nobody receives.
func (q *quoter) stuck() {
	var sends, sleeps bool
	for _, s := range q.longWaits() {
		switch {
		case s.What == "a send" && !sends && !q.leftOver(s):
			sends = true
			q.add(contract.Say("nobody has received what %s began to send", s.node()), s)
		case s.What == "a send" || sleeps || !q.concerns(s):
		case q.missedSignal(s):
			// A channel may be the one on which an idle goroutine waits for work.
			if sleeps = true; s.What == "Wait" || q.Server != "" {
				q.culprit = s.node()
			}
		case q.neverWoken(s):
			sleeps, q.culprit = true, q.Server
		}
	}
	q.killed()
}

// leftOver reports whether a goroutine only hands over the reply to its one RPC. Such a send stays
// blocked, and does no harm, if its receiver has had enough replies or has given up.
func (q *quoter) leftOver(send step) bool {
	waits := func(s step) bool { return s.Task == send.Task && s.Kind == stalls.Wait }
	call := q.last(0, send.index, func(s step) bool { return waits(s) && !s.sameLine(send) })
	return !call.none() && call.What == "Call" && q.handled(send) == nil &&
		q.last(0, call.index, waits).none()
}

// missedSignal quotes a goroutine that was signalled while it was busy, and then began to wait
// without testing a condition. It reports whether that is so.
func (q *quoter) missedSignal(wait step) bool {
	names := strings.Fields(wait.On)
	if len(names) == 0 {
		return false
	}
	signal := q.last(0, q.end(), func(s step) bool {
		return s.Owner == wait.Owner && s.Kind == stalls.Signal &&
			slices.ContainsFunc(strings.Fields(s.On),
				func(name string) bool { return slices.Contains(names, name) })
	})
	if signal.none() || signal.index > wait.index || signal.Task == wait.Task {
		return false
	}
	own := func(s step) bool { return s.Task == wait.Task }
	before := q.last(0, signal.index, own)
	if !before.none() && before.sameLine(wait) { // that signal has woken it
		return false
	}
	if guard := q.guard(wait); !guard.none() && guard.index > signal.index &&
		(guard.Line <= wait.Line && wait.Line <= guard.Until) {
		return false
	}
	q.add(contract.Say("%s still waits here, and was last signalled before the wait",
		wait.node()), wait)
	q.add(contract.Say("%s gave that signal", wait.node()), signal)
	return true
}

// role matches the fields that say whether a server leads, or in which term. A goroutine that
// works for a leader or for one election may wait for good whatever else changes.
var role = regexp.MustCompile(`(?i)role|state|status|identity|leader|term\b`)

// neverWoken quotes a goroutine that still waits on a condition variable although a field of its
// condition has been written since. It reports whether that is so.
func (q *quoter) neverWoken(wait step) bool {
	if wait.What != "Wait" {
		return false
	}
	guard := q.guard(wait)
	if guard.none() || role.MatchString(guard.What) {
		return false
	}
	w := q.source(guard, q.end())
	if w.none() || w.index < wait.index {
		return false
	}
	// Writes may go on until the end, so the first one tells how long the wake-up is overdue.
	overdue := q.last(wait.index, q.end(), func(s step) bool {
		return s.Owner == w.Owner && s.writes() && s.What == w.What && q.At-s.At > long
	})
	if !overdue.none() {
		q.add(contract.Say("nothing woke a goroutine of %s when its condition changed",
			wait.node()), wait, overdue)
	}
	return !overdue.none()
}

// killed quotes the line at which most goroutines still wait after all servers have been killed.
// The check is then about calls that don't return.
func (q *quoter) killed() {
	if !q.last(0, q.end(), func(s step) bool {
		return s.Owner.Process != nil && s.Owner.Alive() && !q.ofClerk(s)
	}).none() {
		return
	}
	type place struct {
		owner *stalls.Owner
		note  *stalls.Note
	}
	var most step
	count := map[place]int{}
	for _, s := range q.final {
		if s.Kind != stalls.Wait || s.Owner.Alive() || s.What == "Call" {
			continue
		}
		count[place{s.Owner, s.Note}]++
		if count[place{s.Owner, s.Note}] > count[place{most.Owner, most.Note}] {
			most = s
		}
	}
	if n := count[place{most.Owner, most.Note}]; n > 1 {
		q.add(contract.Say("%s was killed, and %d of its goroutines were last seen here",
			most.node(), n), most)
	}
}
