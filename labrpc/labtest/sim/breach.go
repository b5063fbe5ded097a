package sim

import (
	"regexp"
	"slices"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/bubble"
	"6.824/labrpc/labtest/internal/quote"
	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/trace"
)

// A Breach is a rule that one server has broken, at the moment when it does so. Since the server
// and its part of the work are known, the report can quote the lines that did it.
type Breach struct {
	Check, Paper, Text string // as in [Violation]

	// Finding names the behaviour for the hints of the lab command, such as "voted-twice". It may
	// be "".
	Finding string

	Course bool // the course's tests make this check, too

	Server string // the machine
	Method string // the RPC that the server was handling, such as "Raft.RequestVote"; or ""
	// Fields match the names of the fields that the rule is about, or of the functions that save
	// them. The report quotes the server's last assignment or call for each.
	Fields []*regexp.Regexp

	// Code has the lines to quote, if the suite knows them itself.
	Code string

	// What and Quotes are Text and Code as values, which can be translated. They take the place of
	// those unless they are empty.
	What   contract.Message
	Quotes []contract.Quote
}

// Breach is [World.ViolateBeyond], or for a check of the course [World.Violate], and tells the
// report where to look for lines to quote. These are known only in a traced run of code that lab
// has instrumented.
func (w *World) Breach(b Breach) {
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
	w.breached(b, w.course && !b.Course)
}

// mark returns the present moment of the run's journal, as the calling goroutine sees it.
func (w *World) mark() (m stalls.Mark) {
	if w.director != nil && w.Traced() {
		m = w.director.Mark()
	}
	return m
}

// unquoted are the checks about which the last steps of the code say nothing.
var unquoted = []string{NoDeadlock, TimeGoesOn, NothingLeft}

// quote adds to a violation the lines behind it at a moment, if any are known, and the node at
// fault if they show it. b has what else is known about it. w.mu is held, or the run is over.
func (w *World) quote(v *Violation, m stalls.Mark, b Breach) {
	c, kind, panicked := &v.Failure, w.kindOf(v.Check), v.Check == NoPanic
	c.Code = b.Quotes
	if w.director == nil || c.Code != nil && !panicked && !w.quotesWaits ||
		kind == contract.Setup || slices.Contains(unquoted, v.Check) {
		return
	}
	steps, task := w.director.Steps(m)
	f := quote.Failure{Kind: kind, At: v.At, Task: task, Panic: panicked, Known: b.Quotes,
		Server: b.Server, Method: b.Method, Fields: b.Fields, OnlyWaits: w.quotesWaits,
		Unhandled: v.Check == handled}
	if len(v.Blamed) > 0 && v.Blamed[0].Answered {
		f.Blamed = v.Blamed[0].Return.At
	}
	for _, e := range v.Last {
		if e.Kind == trace.KindReport && e.At == v.At {
			f.Reporter = e.machine()
		}
	}
	var culprit string
	if c.Code, culprit = quote.Lines(steps, f); culprit != "" && c.Nodes == nil {
		c.Nodes = []string{culprit}
	}
}

// panicBreach describes a panic of the calling goroutine. stack was taken after it.
func panicBreach(where contract.Message, value any, stack []byte) Breach {
	b := Breach{Check: NoPanic,
		What: contract.Say("%s panicked: %v\n%s", where, value, bubble.Panicked(string(stack)))}
	if o := stalls.Current(); o != nil && o.Process != nil {
		b.Server = o.Name
	}
	b.Quotes = quote.Panic(b.Server, string(stack))
	return b
}

// QuoteOnlyWaits is for code that is no replicated service, so that its last decisions say nothing
// about a failure. Unless a [Breach] has Code, reports then quote only goroutines that are stuck.
// Call it before any machine starts.
func (w *World) QuoteOnlyWaits() { w.quotesWaits = true }

// OnMessage calls see for each event of the network as it happens, and so before the handler runs
// for a request that is delivered. Unlike a hook of the network it can't change the message, and
// decodes it only on demand. Only the scenario and its actors may call OnMessage. see must not
// block, nor keep the event.
func (w *World) OnMessage(see func(*labrpc.Event)) { w.watchers = append(w.watchers, see) }

// Inspectable reports whether the checks of [World.OnEvent] may read the fields of the servers
// without a lock: see [Config.Inspect].
func (w *World) Inspectable() bool { return w.inspectable }
