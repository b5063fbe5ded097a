// Package quote picks the few lines of the code under test that a report shows, from the journal
// of a traced run. A check names an act (acts.go). The report quotes the line that did it, the
// conditions on the way there, and the last writes to what those lines read (slice.go). If
// something has not happened, the act is a wait (waits.go) or a call that repeats (progress.go).
//
// A service has a chain of acts (chain.go), which follows a client's operation: from its reply to
// its execution (operation.go), from a wrong value to its write (value.go), and from a client that
// waits to whatever it waits for (standstill.go).
package quote

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// A Failure has what is known about a check that has failed.
type Failure struct {
	Kind      contract.Kind
	What      contract.Message
	At        time.Duration
	Task      int32         // the goroutine that has noticed it; 0 if that is unknown
	Blamed    time.Duration // when the operation ended that it is about; 0 if that is unknown
	Panic     bool
	OnlyWaits bool // see sim.World.QuoteOnlyWaits

	Reporter string // the machine that has reported a state in that instant, if any

	Known []contract.Quote // come first, and are not repeated

	// These are as in package sim, and may be empty.
	Server, Method string
	Sent           *labrpc.Event
	Since          time.Duration
	Act
	Routine  []func(request, reply *labrpc.Event) bool
	Shards   Shards
	Backlogs []func(server string) contract.Message
}

// Act is sim.Act.
type Act struct {
	Func    string
	Channel bool
	Request bool
	Fields  []*regexp.Regexp
}

// Asked is the moment of the flag -lab.quote, or nil. If it is set, reports quote that moment in
// place of the failure. It is set before the tests begin.
var Asked *contract.Moment

// Lines returns the lines behind a failure. Each quote begins with an act, and goes back in time.
// steps end with the failure.
func Lines(steps []stalls.Step, f Failure) (quotes []contract.Quote) {
	defer func() { // the failure matters more than its lines
		if p := recover(); p != nil {
			quotes = append(slices.Clone(f.Known),
				contract.Quote{Heading: contract.Say("lab has a bug in quoting: %v", p)})
		}
	}()
	q := &quoter{journal: newJournal(steps), Failure: f, quotes: slices.Clone(f.Known)}
	switch {
	case Asked != nil:
		q.quotes = nil
		q.Failure = Failure{At: Asked.At, Server: Asked.Node}
		q.quote(q.ofMoment(*Asked), fewLines)
	case f.Panic:
		q.panicked()
	case f.OnlyWaits:
		if f.Kind == contract.Liveness {
			q.quoteAll(q.waits())
		}
	default:
		q.quoteAll(q.acts())
	}
	if !q.told.IsZero() {
		return slices.Insert(q.quotes, 0, contract.Quote{Heading: q.told})
	}
	return q.quotes
}

// WithLocks adds the quote of goroutines that wait for a lock, and removes those that repeat one
// of its lines. It comes first if the failure is a lack of progress.
func WithLocks(quotes []contract.Quote, locks contract.Quote, k contract.Kind) []contract.Quote {
	repeated := func(l contract.SourceLine) bool {
		return stalls.Quotes(locks.Lines, stalls.Place{File: l.File, Line: l.Line, Code: l.Code})
	}
	quotes = slices.DeleteFunc(slices.Clone(quotes),
		func(q contract.Quote) bool { return slices.ContainsFunc(q.Lines, repeated) })
	if k == contract.Liveness {
		return slices.Insert(quotes, 0, locks)
	}
	return append(quotes, locks)
}

const (
	mostLines = 7 // of code in a report
	fewLines  = 3 // of those, for a second act
)

// A quoter collects the quotes of a report.
type quoter struct {
	*journal
	Failure
	quotes []contract.Quote
	told   contract.Message // what was observed on the way to the acts
}

// tell adds a line to what precedes the code.
func (q *quoter) tell(line contract.Message) { q.told = contract.Join("\n", q.told, line) }

// room returns how many more lines may be quoted.
func (q *quoter) room() int {
	room := mostLines
	for _, quote := range q.quotes {
		room -= len(quote.Lines)
	}
	return room
}

// has reports whether a step's line is quoted already.
func (q *quoter) has(s step) bool {
	return slices.ContainsFunc(q.quotes,
		func(quote contract.Quote) bool { return stalls.Quotes(quote.Lines, s.Place) })
}

// quoteAll quotes a service's chain, or else the first two acts that have a line.
func (q *quoter) quoteAll(acts []act) {
	acts = slices.DeleteFunc(acts, act.none)
	acts = slices.CompactFunc(acts, func(a, b act) bool { return a.sameLine(b.step) })
	if q.service {
		q.quoteChain(acts)
		return
	}
	if len(acts) > 1 {
		q.quote(acts[0], q.room()-fewLines)
		acts = acts[1:]
	}
	if len(acts) > 0 {
		q.quote(acts[0], q.room())
	}
}

// quote adds an act with what has led to it, in at most so many lines.
func (q *quoter) quote(a act, room int) {
	if a.none() || room <= 0 || q.has(a.step) {
		return
	}
	q.add(a, q.choose(q.leadsTo(a), room-1))
}

// leadsTo returns the steps that have led to an act, apart from those at its own line.
func (j *journal) leadsTo(a act) []lead {
	return slices.DeleteFunc(j.follow(slices.Concat(a.leads, []lead{{step: a.step}})),
		func(l lead) bool { return l.sameLine(a.step) })
}

// add adds the quote of an act with some of its leads.
func (q *quoter) add(a act, leads []lead) {
	end := cmp.Or(a.end, a.step)
	if q.At-end.At > moment {
		a.heading = contract.Say("%s, at %s", a.heading, fmt.Sprintf("%.3fs", end.At.Seconds()))
	}
	q.quotes = append(q.quotes, contract.Quote{Node: a.node(),
		Heading: contract.Say("%s:", a.heading),
		Lines:   q.lines(end, append([]lead{{step: a.step}}, leads...))})
}

// moment is the time within which steps count as simultaneous for a reader.
const moment = 10 * time.Millisecond

// lines returns the lines of the leads to an act, with their remarks.
func (q *quoter) lines(act step, leads []lead) (lines []contract.SourceLine) {
	fn, at := "", act.At
	for i, l := range leads {
		var remarks []contract.Message
		switch {
		case !l.remark.IsZero():
			remarks = append(remarks, l.remark)
		case l.tests():
			remarks = append(remarks, contract.Say("%t", l.True))
		case l.Kind == stalls.Range:
			remarks = append(remarks, contract.Say("a map has no order"))
		case i == 0 || !l.writes():
		case leads[0].On == l.On && q.isLast(l.step, leads[0].step):
			remarks = append(remarks, contract.Say("previous write to %s", l.What))
		case q.isLast(l.step, act):
			remarks = append(remarks, contract.Say("last write to %s", l.What))
		}
		if l.Func != fn && !l.begins() {
			remarks = append(remarks, contract.Say("in %s", l.Func))
		}
		fn = l.Func
		if (at - l.At).Abs() > moment {
			remarks = append(remarks, contract.Say("at %.3fs", l.At.Seconds()))
			at = l.At
		}
		lines = append(lines, contract.SourceLine{File: l.File, Line: l.Line, Func: l.Func,
			Code: l.Code, Remark: contract.Join(", ", remarks...)})
	}
	return lines
}

// isLast reports whether a write is the last one to its field before a step.
func (q *quoter) isLast(w, before step) bool {
	before.Indices = nil // of any element
	return sure(w.field()) && q.written(before, w.field(), before.index) == w
}

// Round rounds a duration to three digits, or to seconds if it has more of these.
func Round(d time.Duration) time.Duration {
	unit := time.Nanosecond
	for d.Abs()/unit >= 1000 && unit < time.Second {
		unit *= 10
	}
	return d.Round(unit)
}
