// Package trace, for tools, defines the files in which the kit records runs, for programs that
// show, compare or search them.
//
// A file consists of JSON lines: a [Header], the [Event]s and, if the run completed, the [Order]
// of operations in each history and a [Footer]. Runs that failed, and runs of a single seed, also
// have a story, line by line as [Told], and the [Content] of messages.
package trace

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"6.824/labrpc/labtest/contract"
)

// Version is the version of the format.
const Version = 2

// Header identifies a run.
type Header struct {
	Version  int    `json:"version"`
	Suite    string `json:"suite"`
	Scenario string `json:"scenario"`
	Seed     int64  `json:"seed"`
	Doc      string `json:"doc,omitempty"`   // of the scenario
	Paper    string `json:"paper,omitempty"` // source of the scenario
	Again    string `json:"again,omitempty"` // command that repeats the run
}

// Event is an event of the history, of a kind such as [KindSent]. Those of kind [Shown] are not
// part of the history or its digest, and have the number of the event before them.
type Event struct {
	Seq    int             `json:"seq"`
	At     time.Duration   `json:"at"` // virtual ns since the world began
	Kind   string          `json:"kind"`
	Node   string          `json:"node,omitempty"`
	To     string          `json:"to,omitempty"`
	Method string          `json:"method,omitempty"`
	N      uint64          `json:"n,omitempty"`
	Copy   int             `json:"copy,omitempty"`
	Bytes  int             `json:"bytes,omitempty"`
	Sum    uint64          `json:"sum,omitempty"`
	Text   string          `json:"text,omitempty"`
	State  json.RawMessage `json:"state,omitempty"` // see AppendValue

	// Words is the State of an event [Stalled] or [Found] in a form that can be translated, or nil.
	Words *contract.Message `json:"words,omitempty"`
	// Finding names the behaviour that an event [Found] is about, such as "voted-twice".
	Finding string `json:"finding,omitempty"`
}

// Shown is the kind of events that are recorded for readers only.
const Shown = "shown"

// Texts of the [Shown] events for a scenario's own faults, whose description is the event's State.
// Faults injected by the kit are events "began" and "ended".
const (
	FaultBegan = "fault began"
	FaultEnded = "fault ended"
)

// Exits begins the text of an event "crash" if the process has ended of its own accord. The reason
// follows.
const Exits = "exits: "

// Steered is the text of the [Shown] events for what a scenario does with messages. The State says
// it in words. If the event tells of something in retrospect, N is the time of that; the same
// holds for [Found].
const Steered = "steered"

// Stalled is the text of the [Shown] event for a goroutine that begins to stall. The State says
// where, in words, and N for how many nanoseconds.
const Stalled = "stalled"

// Content is the decoded message that event number Of sent.
type Content struct {
	Of      int             `json:"of"`
	Content json.RawMessage `json:"content"` // see AppendValue
}

// Order is porcupine's result for one partition of a history, such as the operations on one key: a
// linearization or, if there is none, the longest partial one.
type Order struct {
	Order []Operation `json:"order"`
	Legal bool        `json:"legal"` // it is a complete linearization
	// Left are the answered operations that Order lacks.
	Left []Operation `json:"left,omitempty"`
	// Partial are other partial linearizations: for operations that Order lacks, the longest that
	// has them.
	Partial [][]Operation `json:"partial,omitempty"`
	// Breaks are the operations with the first answer that can't be explained. Later ones are Left
	// because of it.
	Breaks []Operation `json:"breaks,omitempty"`
}

// Operation identifies a client's operation: the events "invoke" and "return" with this Node and
// N.
type Operation struct {
	Client string `json:"client"`
	N      uint64 `json:"n"`
}

// Footer is the result of a run. Check, Paper, Text, At and Seq describe the violation.
type Footer struct {
	Digest string        `json:"digest"`
	OK     bool          `json:"ok"`
	Check  string        `json:"check,omitempty"`
	Paper  string        `json:"paper,omitempty"`
	Text   string        `json:"text,omitempty"`
	At     time.Duration `json:"at,omitempty"`
	Seq    int           `json:"seq,omitempty"` // of the last event before the violation

	Stalls string `json:"stalls,omitempty"` // between which lines goroutines stalled
	Locks  string `json:"locks,omitempty"`  // why a goroutine has long been waiting for a lock

	// Failure is the first rule that broke, or nil, as in the traces of earlier releases.
	Failure *contract.Failure `json:"failure,omitempty"`
}

// Trace is a whole file.
type Trace struct {
	Path     string
	Header   Header
	Events   []Event
	Contents map[int]json.RawMessage // by event number
	Orders   []Order
	Story    []Told
	Footer   *Footer // nil if the process died during the run
}

// Unexplained reports whether an event is the answer to one of the operations in [Order.Breaks].
func (t *Trace) Unexplained(e Event) bool {
	return e.Kind == KindReturn && slices.ContainsFunc(t.Orders,
		func(o Order) bool { return slices.Contains(o.Breaks, Operation{e.Node, e.N}) })
}

// End describes the end of the run in one line.
func (t *Trace) End() string {
	switch f := t.Footer; {
	case f == nil:
		return fmt.Sprintf("incomplete: the process died after %d events", len(t.Events))
	case !f.OK:
		return "failed: " + Printable(f.Check+": "+f.Text)
	default:
		return "ok, digest " + f.Digest
	}
}

// What describes the event in one line, without its number and time.
func (e *Event) What() string {
	var b strings.Builder
	b.WriteString(e.Kind)
	switch {
	case e.To != "":
		fmt.Fprintf(&b, " %s→%s %s #%d", e.Node, e.To, e.Method, e.N)
		if e.Copy > 0 {
			fmt.Fprintf(&b, " copy %d", e.Copy)
		}
		fmt.Fprintf(&b, " %dB", e.Bytes)
	case e.Node != "":
		b.WriteString(" " + e.Node)
	}
	if e.Text != "" {
		b.WriteString(" " + e.Text)
	}
	if len(e.State) > 0 {
		b.WriteString(" " + string(e.State))
	}
	return Printable(b.String())
}

// Stamp is the event's virtual time.
func (e *Event) Stamp() string { return Stamp(e.At) }

// Stamp renders a virtual time with a fixed number of decimals, so that columns line up.
func Stamp(at time.Duration) string { return fmt.Sprintf("%.6fs", at.Seconds()) }

// Printable turns any text into one printable line.
func Printable(s string) string {
	return strings.Join(strings.FieldsFunc(s,
		func(r rune) bool { return unicode.IsSpace(r) || !unicode.IsPrint(r) }), " ")
}
