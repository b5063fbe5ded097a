package sim

import (
	"cmp"
	"regexp"
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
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

	Server string           // the machine
	Method string           // the RPC that the server was handling, or ""
	Fields []*regexp.Regexp // as in [Act], whose Fields they replace
	Func   string           // as in [Act], whose Func it replaces
	// Sent is an event of the request that the server has sent, if that breaks the rule.
	Sent *labrpc.Event
	// Since is the earliest time at which a write to Fields can have broken the rule.
	Since time.Duration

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

// An Act says what a check judges. A report quotes the line that did it, the conditions on the way
// there, and the last writes to what those lines read. If the check is about progress, the act is
// the one that is overdue.
//
// A check without an act judges what its goroutine has just got from the code under test: a reply,
// or the result of a function.
type Act struct {
	Func    string // a return from the function of this name; in a check of space, its call
	Channel bool   // a send on a channel from which the suite receives
	Request bool   // the sending of the request that has lately been sent most
	// Fields match the names of the fields that the check is about, or of functions that must be
	// called, the most important first. The report quotes the last write or call for each.
	Fields []*regexp.Regexp
}

// DeclareActs gives checks their acts, by name. The name "" stands for all other checks.
func (w *World) DeclareActs(acts map[string]Act) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.acts = append(w.acts, acts)
}

// actOf returns the act of a check. w.mu is held, or the run is over.
func (w *World) actOf(check string) Act {
	for _, name := range []string{check, ""} {
		for _, acts := range w.acts {
			if act, ok := acts[name]; ok {
				return act
			}
		}
	}
	return Act{}
}

// DeclareRoutine says which calls a healthy system repeats for ever, such as heartbeats. A report
// on a lack of progress does not quote them. is must not call the world's methods.
func (w *World) DeclareRoutine(is func(request, reply *labrpc.Event) bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.routine = append(w.routine, is)
}

// DeclareShards lets a report on an operation say what has happened to the shard of its key. Call
// assign for each configuration that becomes known, with the group of each shard.
func (w *World) DeclareShards(of func(key string) int) (assign func(num int, groups []int)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.shards = quote.Shards{Of: of, Configs: map[int][]int{}}
	return func(num int, groups []int) {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.shards.Configs[num] = groups
	}
}

// DeclareBacklog lets a report on a standstill name the entries that a server has logged but not
// committed. of returns the zero message if it knows none. It must not block, nor call a method
// of the world other than Now.
func (w *World) DeclareBacklog(of func(server string) contract.Message) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.backlogs = append(w.backlogs, of)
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

// quote adds to a violation the lines behind it at a moment, if any are known. b has what else
// is known about it. w.mu is held, or the run is over.
func (w *World) quote(v *Violation, m stalls.Mark, b Breach) {
	c := &v.Failure
	kind := w.kindOf(v.Check)
	panicked := v.Check == NoPanic
	c.Code = b.Quotes
	if w.director == nil || (c.Code != nil && !panicked && !w.quotesWaits) ||
		kind == contract.Setup || slices.Contains(unquoted, v.Check) {
		return
	}
	steps, task := w.director.Steps(m)
	f := quote.Failure{Kind: kind, At: v.At, Task: task, Panic: panicked, Known: b.Quotes,
		Server: b.Server, Method: b.Method, Sent: b.Sent, Act: quote.Act(w.actOf(v.Check)),
		Since: b.Since, Routine: w.routine, OnlyWaits: w.quotesWaits, What: c.What,
		Shards: w.shards, Backlogs: w.backlogs}
	f.Func = cmp.Or(b.Func, f.Func)
	if b.Fields != nil {
		f.Fields = b.Fields
	}
	if len(v.Blamed) > 0 && v.Blamed[0].Answered {
		f.Blamed = v.Blamed[0].Return.At
	}
	for _, e := range v.Last {
		if e.Kind == trace.KindReport && e.At == v.At {
			f.Reporter = e.machine()
		}
	}
	if quote.Linked {
		c.Code = quote.Lines(steps, f)
	}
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
