package sim

import (
	"regexp"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
)

// A Breach describes a server's violation of a rule, at the moment when it happens. It identifies
// the server and what the server was doing, so that the report can quote the responsible source
// lines.
type Breach struct {
	Check string // the name of the failed check
	Paper string // the section of a paper that states the rule, or ""
	Text  string // what was observed, in English

	// Finding is the name of the [contract.Fact] that the failure shows. It may be empty.
	Finding string

	Course bool // whether the MIT course's own tests also make this check

	Server string // the name of the machine that broke the rule
	Method string // the RPC that the server was handling, or ""

	// Fields, if not nil, overrides the check's [Act.Fields]. It matches the names of the server's
	// fields whose last writes the report quotes.
	Fields []*regexp.Regexp
	// Func, if not empty, overrides the check's [Act.Func]. It names the function whose return the
	// report quotes.
	Func string
	// Sent identifies the offending request, if the server broke the rule by sending one.
	Sent *labrpc.Event
	// Since is the earliest time at which a write to Fields can have broken the rule.
	Since time.Duration
	// Item, if not nil, matches the source lines that handle the incorrect value, such as
	// `\bReward\b` for a block with a wrong reward. The quote then begins at the matching lines
	// that ran together with the last write to Fields[0].
	Item *regexp.Regexp
	// Until, if not zero, is the time after which the search for Item ignores writes.
	Until time.Duration

	// Code is the text to quote, if the suite has already selected the source lines.
	Code string

	// What is the translatable form of Text. If it is not empty, Text is ignored.
	What contract.Message
	// Quotes is the structured form of Code. If it is not nil, Code is ignored.
	Quotes []contract.Quote
}

// Breach is like [World.FailWith], but identifies the check by b.Check and b.Paper.
func (w *World) Breach(b Breach) { w.FailWith(checkNamed(b.Check, b.Paper), b) }

// FailWith reports that check has failed as b describes. It behaves like [World.FailCheck] if
// b.Course is set, and like [World.FailBeyond] otherwise. It ignores b.Check and b.Paper.
//
// Source lines can be found only in a traced run of code instrumented by the lab command. A traced
// run also records b.Finding in the trace.
func (w *World) FailWith(check Check, b Breach) {
	if b.What.IsZero() {
		b.What = contract.Verbatim(b.Text)
	}
	if b.Quotes == nil && b.Code != "" {
		b.Quotes = []contract.Quote{{Heading: contract.Verbatim(b.Code)}}
	}
	if b.Finding != "" && w.Traced() {
		w.Record(Event{Kind: trace.Shown, Node: b.Server, Text: trace.Found + b.Finding,
			State: b.What.String(), Words: &b.What, Finding: b.Finding})
	}
	w.fail(check, b)
}
