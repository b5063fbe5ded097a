// Package quote picks the few lines of the code under test that a report shows, from the journal
// of a traced run. It picks lines that decided or wrote something on the way to the failure, and
// says of each what it did. They lead to the mistake, which need not be among them.
//
// There are three cases: a server has broken a rule (breach.go), a client has got a wrong answer
// (answer.go), or something has not happened (progress.go).
package quote

import (
	"regexp"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/trace"
)

// A Failure has what is known about a check that has failed.
type Failure struct {
	Check, Text string
	Kind        contract.Kind
	At          time.Duration
	Task        int32 // the goroutine that has noticed it; 0 if that is unknown
	Panic       bool
	OnlyWaits   bool // see sim.World.QuoteOnlyWaits

	// These are as in sim.Breach, and may be empty.
	Server, Method string
	Fields         []*regexp.Regexp
}

// Lines returns the lines behind a failure under headings, nil if it finds none. steps end with
// the failure.
func Lines(steps []stalls.Step, f Failure) []contract.Quote {
	q := &quoter{journal: newJournal(steps, f.Fields != nil || f.Panic), Failure: f}
	switch answered := q.answered(); {
	case f.OnlyWaits:
		if awaited.MatchString(f.Check + ": " + f.Text) {
			q.stuck()
		}
	case f.Panic:
		q.unreadable()
	case f.Fields != nil:
		q.breach()
	case sizeCheck.MatchString(f.Check):
		q.compaction()
	case awaited.MatchString(f.Check + ": " + f.Text):
		q.standstill()
	case answered != nil:
		q.answer(answered)
	case q.running():
	case q.service && q.lastReturned() != nil:
		q.answer(q.lastReturned())
	case f.Server != "" && q.lastOf(f.Server).At == f.At:
		q.breach()
	default:
		q.standstill()
	}
	return q.quotes
}

// awaited matches the report that something has not happened, as opposed to a wrong result.
var awaited = regexp.MustCompile(`^([^:]*(answered|liveness|elected|\bends?|agreement|progress|` +
	`time limit|are fast|catch(es)? up)[^:]*:|.*\b(wait(s|ed)?|within)\b)`)

// mostLines is how many lines of code a report quotes at most.
const mostLines = 6

// A quoter collects the rows of a report, the most telling first.
type quoter struct {
	*journal
	Failure
	quotes []contract.Quote
	shown  []step
}

// add adds steps under a heading, as far as there is room. It leaves out those that are none, and
// lines that the report has already.
func (q *quoter) add(heading string, steps ...step) {
	steps = slices.DeleteFunc(steps, func(s step) bool {
		skip := s.none() || len(q.shown) == mostLines || slices.ContainsFunc(q.shown, s.sameLine)
		if !skip {
			q.shown = append(q.shown, s)
		}
		return skip
	})
	if len(steps) == 0 {
		return
	}
	slices.SortFunc(steps, func(a, b step) int { return a.index - b.index })
	last := steps[len(steps)-1].At
	if q.At-last > moment {
		heading += ", at " + trace.Stamp(last)
	}
	quote := contract.Quote{Node: steps[0].Owner.Name, Heading: contract.Verbatim(heading + ":")}
	for _, s := range steps {
		quote.Lines = append(quote.Lines, s.line(last-s.At > moment))
	}
	q.quotes = append(q.quotes, quote)
}

// moment is the time within which steps count as simultaneous for a reader.
const moment = 10 * time.Millisecond

// line returns the line of a step, with a remark on it.
func (s step) line(timed bool) contract.SourceLine {
	l := contract.SourceLine{File: s.File, Line: s.Line, Func: s.Func, Code: s.Code}
	if s.Handler {
		return l
	}
	if l.Remark = contract.Say("in %s", s.Func); s.decides() {
		l.Remark = contract.Say("%t, %s", s.True, l.Remark)
	}
	if timed {
		l.Remark = contract.Say("%s, at %s", l.Remark, trace.Stamp(s.At))
	}
	return l
}
