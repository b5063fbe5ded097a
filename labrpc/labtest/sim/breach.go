package sim

import (
	"regexp"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
)

// A Breach is a rule that one server has broken, at the moment when it does so. Since the server
// and its part of the work are known, the report can quote the lines that did it.
type Breach struct {
	Check, Paper, Text string // as in [Violation]

	// Finding is the name of the [contract.Fact] that the failure shows. It may be empty.
	Finding string

	Course bool // the course's tests make this check, too

	Server string           // the machine
	Method string           // the RPC that the server was handling, or ""
	Fields []*regexp.Regexp // as in [Act], whose Fields they replace
	Func   string           // as in [Act], whose Func it replaces
	// Sent is an event of the request that the server has sent, if that breaks the rule.
	Sent *labrpc.Event
	// Since is the earliest time at which a write to Fields can have broken the rule.
	Since time.Duration
	// Item matches the source lines that deal with what is wrong, such as `\bReward\b` for a block
	// with a false reward. The report then begins at the matching lines that ran together with the
	// last write to the first of Fields. If Until is set, later writes are ignored.
	Item  *regexp.Regexp
	Until time.Duration

	// Code has the lines to quote, if the suite knows them itself.
	Code string

	// What and Quotes are Text and Code as values, which can be translated. They take the place of
	// those unless they are empty.
	What   contract.Message
	Quotes []contract.Quote
}

// Breach is [World.FailWith] for the check that b.Check and b.Paper name.
func (w *World) Breach(b Breach) { w.FailWith(checkNamed(b.Check, b.Paper), b) }

// FailWith is [World.FailBeyond], or with b.Course [World.FailCheck], and tells the report where
// to look for lines to quote. These are known only in a traced run of code that lab has
// instrumented. b.Check and b.Paper are ignored.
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
