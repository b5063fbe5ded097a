// Package quote picks the few lines of the code under test that a report shows, from the journal
// of a traced run. It picks lines that decided or wrote something on the way to the failure, and
// says which node ran them. They lead to the mistake, which need not be among them.
//
// A server has broken a rule (breach.go), a client has got a wrong answer (answer.go), something
// has not happened (progress.go and waits.go), or a traceback has the lines (traceback.go).
// A lock, a sharded store and a protocol without Raft have rules of their own (lock.go, shards.go,
// peers.go), and so have an unhandled message and a reported state (acts.go). On request, it
// quotes any one moment of a node (moment.go).
package quote

import (
	"regexp"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/trace"
)

// A Failure has what is known about a check that has failed.
type Failure struct {
	Kind      contract.Kind
	At        time.Duration
	Task      int32         // the goroutine that has noticed it; 0 if that is unknown
	Blamed    time.Duration // when the operation ended that it is about; 0 if that is unknown
	Panic     bool
	OnlyWaits bool // see sim.World.QuoteOnlyWaits
	Unhandled bool // Server has sent a one-way message to Method, which no handler can take

	Reporter string // the machine that has reported a state in that instant, if any

	Known []contract.Quote // come first, and are not repeated

	// These are as in sim.Breach, and may be empty.
	Server, Method string
	Fields         []*regexp.Regexp
}

// Lines returns the lines behind a failure under headings, the most telling first. culprit is the
// node at fault, if they show it. steps end with the failure.
func Lines(steps []stalls.Step, f Failure) (quotes []contract.Quote, culprit string) {
	if Asked != nil {
		return ofMoment(steps, *Asked), ""
	}
	if f.Unhandled {
		return sent(steps, f), ""
	}
	q := &quoter{journal: newJournal(steps, f.Fields != nil || f.Panic), Failure: f,
		quotes: slices.Clip(f.Known)}
	if q.service && !f.Panic && !f.OnlyWaits && f.Kind != contract.Space {
		q.controllers()
	}
	switch {
	case f.Panic:
		q.beforePanic()
	case f.OnlyWaits:
		if f.Kind == contract.Liveness {
			q.stuck()
		}
	case q.lock:
		q.ofLock()
	case fault.IsClient(f.Server) && q.clerk():
	case f.Fields != nil:
		q.breach(f.Server)
	case f.Kind == contract.Space:
		q.compaction()
	case f.Kind == contract.Liveness, f.Kind == contract.Cost:
		q.standstill()
	default:
		q.wrongResult()
	}
	return q.quotes, q.culprit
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

// wrongResult quotes how a result came about that a check of safety has refused.
func (q *quoter) wrongResult() {
	switch answered, last := q.answered(), q.lastReturned(q.At); {
	case answered != nil:
		q.answer(answered)
	case q.running():
	case q.Reporter != "" && q.Blamed == 0 && q.reported():
	case q.service && last != nil:
		q.answer(last)
	case q.delivered():
	case q.Server != "" && q.lastOf(q.Server).At == q.At:
		q.breach(q.Server)
	default: // a suite need not declare its checks of liveness
		q.standstill()
	}
}

// mostLines is how many lines of code a report quotes at most.
const mostLines = 6

// A quoter collects the quotes of a report.
type quoter struct {
	*journal
	Failure
	quotes  []contract.Quote
	culprit string
}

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

// add adds steps of one node under a heading. If there is no room for all, the first ones stay. It
// leaves out those that can't be quoted, and lines that the report has already.
func (q *quoter) add(heading contract.Message, steps ...step) {
	var kept []step
	for _, s := range steps {
		if s.quotable() && !q.provided(s) && len(kept) < q.room() && !q.has(s) &&
			!slices.ContainsFunc(kept, s.sameLine) {
			kept = append(kept, s)
		}
	}
	if len(kept) == 0 {
		return
	}
	slices.SortFunc(kept, func(a, b step) int { return a.index - b.index })
	last := kept[len(kept)-1].At
	if q.At-last > moment {
		heading = contract.Say("%s, at %s", heading, trace.Stamp(last))
	}
	quote := contract.Quote{Node: kept[0].node(), Heading: contract.Say("%s:", heading)}
	for i, s := range kept {
		quote.Lines = append(quote.Lines,
			s.line(i == 0 || kept[i-1].Func != s.Func, last-s.At > moment))
	}
	q.quotes = append(q.quotes, quote)
}

// wrote adds a write that is the last one to its field, with more steps that led to it.
func (q *quoter) wrote(w step, more ...step) {
	if !w.none() && !q.has(w) {
		q.add(contract.Say("%s last changed %s", w.node(), w.What), append([]step{w}, more...)...)
	}
}

// moment is the time within which steps count as simultaneous for a reader.
const moment = 10 * time.Millisecond

// line returns the line of a step. Its remark has the value of a condition, and the function and
// the time if they are asked for.
func (s step) line(named, timed bool) contract.SourceLine {
	l := contract.SourceLine{File: s.File, Line: s.Line, Func: s.Func, Code: s.Code}
	var remarks []contract.Message
	if s.tests() {
		remarks = append(remarks, contract.Say("%t", s.True))
	}
	if named && !s.Handler {
		remarks = append(remarks, contract.Say("in %s", s.Func))
	}
	if timed {
		remarks = append(remarks, contract.Say("at %s", trace.Stamp(s.At)))
	}
	if s.Origin != "" {
		remarks = append(remarks, contract.Say("after %s", s.Origin))
	}
	l.Remark = contract.Join(", ", remarks...)
	return l
}
