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
	What contract.Message // what was observed
	// Finding names the specific misbehavior (a [contract.Fact]), such as "voted-twice". It may be
	// empty.
	Finding string

	Course bool // whether the MIT course's own tests also make this check

	Server string // the name of the machine that broke the rule
	Method string // the RPC that the server was handling, or ""

	// Fields holds patterns for names of the server's struct fields. The report quotes the last
	// write to the matching fields. If Fields is nil, the check's [Act.Fields] applies.
	Fields []*regexp.Regexp
	// Func names a function. The report quotes the line at which that function returned. If Func
	// is empty, the check's [Act.Func] applies.
	Func string
	// Sent identifies the offending request, if the server broke the rule by sending one.
	Sent *labrpc.Event
	// Since excludes old writes: a write to Fields before this time did not break the rule.
	Since time.Duration
	// Item, if not nil, matches the source lines that handle the incorrect value, such as
	// `\bReward\b` for a block with a wrong reward. The quote then begins at the matching lines.
	// Only lines that ran in the same goroutine and at the same instant as the last write to
	// Fields[0] are considered.
	Item *regexp.Regexp
	// Until, if not zero, excludes later writes when that last write is looked up for Item.
	Until time.Duration

	// Leads, if not nil, say where the quotes begin, in place of the fields above.
	Leads []Lead
	// Quotes, if not nil, are the lines to quote, which the suite has selected itself.
	Quotes []contract.Quote
}

// FailWith reports that check has failed as b describes. Normally this ends the run. If the run
// reproduces one of the course's tests and b.Course is false, the run continues, and the failure
// is reported at the end.
//
// Source lines can be found only in a traced run of code instrumented by the lab command. A traced
// run also records b.Finding in the trace.
func (w *World) FailWith(check Check, b Breach) {
	if b.Finding != "" && w.Traced() {
		w.Record(Event{Kind: trace.Shown, Node: b.Server, Text: trace.Found + b.Finding,
			State: b.What.String(), Words: &b.What, Finding: b.Finding})
	}
	w.fail(check, b)
}
