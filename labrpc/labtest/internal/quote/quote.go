// Package quote picks the few source lines that a failure report shows. Its input is the journal
// of a traced run, which lists every executed line (a step) and every message.
//
// It works in three stages. A [rule] finds the steps at which the failure became visible, called
// findings. A dynamic slice then follows each finding back to the steps that it depends on
// (slice.go). Last, the most relevant steps are chosen (layout.go) and formatted as quotes
// (format.go), with their values (values.go). A finding may also be the branch at which the
// failure has parted from a twin that went well (contrast.go).
//
// The package uses these terms:
//
//   - A note ([stalls.Note]) describes a source line. A step is one execution of that line.
//   - A task is a goroutine. Its owner is the simulated process or test client that runs it.
//   - A quote is a heading followed by source lines. Its first line is the headline.
//   - A dep is a step in a dynamic slice. The lower its distance, the sooner it is quoted.
//   - A service is a server built on Raft, such as a key/value store. Its applier is the
//     goroutine that executes committed log entries. Its clerk is its client library.
//
// A search that finds nothing returns the zero step or the zero finding, and later stages
// ignore those values.
//
// main/docs/dev/quotes.md states the principles, and says how to change a rule.
package quote

import (
	"regexp"
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// A Failure describes a failed check. Only the first three fields are required.
type Failure struct {
	Kind        contract.Kind
	Description contract.Message // what the check observed
	At          time.Duration    // the virtual time of the failure
	Act

	Task           int32         // the number of the goroutine that ran the check
	BlamedReturnAt time.Duration // the return time of the client operation that is wrong
	Reporter       string        // the machine that reported its state at the time At
	IsPanic        bool          // whether the failure is a panic
	Leads          []Lead        // where the suite would begin to look
	// OnlyWaits restricts the quotes to goroutines that are blocked.
	OnlyWaits bool
	// KnownQuotes holds quotes that the caller already has. Their lines are not repeated.
	KnownQuotes []contract.Quote

	Server       string        // the machine that violated the check
	Method       string        // the RPC that Server was handling
	SentRequest  *labrpc.Event // the request that violated the check
	Since, Until time.Duration // the period in which one of Act.Fields was wrongly written
	// Item is set if that write wrongly accepted or lost a data item, such as a payment. It
	// matches the source lines that handle the item.
	Item *regexp.Regexp

	// Routine recognizes the calls that a healthy system repeats forever, such as heartbeats.
	Routine []func(request, reply *labrpc.Event) bool
	Shards  Shards
	// Each function in Backlogs describes the entries that a server has logged but not committed.
	Backlogs []func(server string) contract.Message
}

// An Act identifies the action of the code under test that a check examines. It mirrors sim.Act.
type Act struct {
	Func    string           // if set, the action is a return from this function
	Channel bool             // whether the action is a channel send to the test
	Request bool             // whether the action is sending the most frequent request
	Fields  []*regexp.Regexp // patterns for the names of written fields, most important first
	Save    bool             // whether the action includes saving those fields
}

// A rule finds the lines behind one class of failures. Each rule has a file rule_NAME.go.
type rule struct {
	name    string
	applies func(*quoter) bool
	quote   func(*quoter) // appends what it finds, if anything, to quoter.quotes
	// isFinal means that once this rule applies, the failure counts as explained, even if the rule
	// quotes nothing. Only supplements run after it.
	isFinal bool
	// isSupplement means that the rule also runs after another rule has explained the failure.
	isSupplement bool
}

// rules returns the rules, from the most specific to the most general. The first rule that applies
// and quotes something explains the failure.
//
// rules is a function rather than a variable, so that the linker can drop the rules from a program
// that never calls [Lines].
func rules() []rule {
	return []rule{
		panicRule,
		leadRule,
		requestRule,
		handlerRule,
		itemRule,
		stuckClientRule,
		noProgressRule,
		outputRule,
		fieldRule,
		answerRule,
		twinRule,
		crashRule,
	}
}

// A quoter holds the state of one call of [Lines].
type quoter struct {
	*journal
	Failure
	preface     contract.Message // observations in prose, which precede the quotes
	quotes      []contract.Quote
	quotedSteps []step // the steps whose lines the rules have quoted
}

// Lines returns the quotes for a failure. steps is the run's journal up to the failure. Each quote
// begins with its most important line, and continues backwards in time.
func Lines(steps []stalls.Step, f Failure) []contract.Quote {
	q := &quoter{journal: newJournal(steps), Failure: f, quotes: slices.Clone(f.KnownQuotes)}
	q.applyRules()
	return q.quotes
}

// applyRules runs the rules that apply to the failure, which append to q.quotes. It then inserts
// the preface, if there is one, as the first quote. It returns the names of the rules that quoted
// a line.
func (q *quoter) applyRules() []string {
	q.narrowSlices()
	q.seeksSkippedWrites = q.Kind == contract.Liveness

	var names []string
	explained := false
	for _, r := range rules() {
		isNeeded := !explained || r.isSupplement
		if !isNeeded || !r.applies(q) {
			continue
		}
		before := len(q.quotedSteps)
		r.quote(q)
		if len(q.quotedSteps) > before {
			names = append(names, r.name)
		}
		explained = explained || r.isFinal || len(names) > 0
	}
	if !q.preface.IsZero() {
		q.quotes = slices.Insert(q.quotes, 0, contract.Quote{Heading: q.preface})
	}
	return names
}

// narrowSlices leaves out the fields that the failure does not concern. Most failures may come
// from any condition that read a wrong value. That is not so if a handler replied without saving a
// field.
func (q *quoter) narrowSlices() {
	repliedUnsaved := q.Method != "" && q.Save
	if repliedUnsaved {
		q.endsAtConditions = true
		q.onlyFields = q.Fields
	}
}

// addPreface appends a line to the preface. It ignores the zero message.
func (q *quoter) addPreface(line contract.Message) {
	q.preface = contract.Join("\n", q.preface, line)
}

// isOnServer reports whether a step ran on the server that the check names. If the check names no
// server, every step qualifies.
func (q *quoter) isOnServer(s step) bool { return q.Server == "" || s.node() == q.Server }
