package trace

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"
	"unicode"

	"6.824/labrpc/labtest/contract"
)

// Event is one thing that happened in a run. Which fields are set depends on its Kind.
//
// An event of the kind [Shown] is only an annotation. It is left out of the hash by which runs are
// compared, and it shares the sequence number of the preceding event.
type Event struct {
	Seq    int             `json:"seq"`              // sequence number
	At     time.Duration   `json:"at"`               // virtual time since the start of the run
	Kind   string          `json:"kind"`             // a constant such as [KindSent]
	Node   string          `json:"node,omitempty"`   // server or client; for an RPC, the caller
	To     string          `json:"to,omitempty"`     // callee of an RPC, also in reply events
	Method string          `json:"method,omitempty"` // name of the RPC method
	N      uint64          `json:"n,omitempty"`      // usually the number of the call or operation
	Copy   int             `json:"copy,omitempty"`   // index of a duplicate; 0 for the original
	Bytes  int             `json:"bytes,omitempty"`  // size of the message or disk write
	Sum    uint64          `json:"sum,omitempty"`    // hash of the message or disk write
	Text   string          `json:"text,omitempty"`   // details, such as why a message was dropped
	State  json.RawMessage `json:"state,omitempty"`  // attached value, encoded by [AppendValue]

	// Words holds the description in State as a translatable message, or is nil. It is used by
	// annotations about a delayed goroutine ([Stalled]) or a broken rule ([Found]). In a
	// [KindInvoke] event, it may show the operation as a call, such as Get("x").
	Words *contract.Message `json:"words,omitempty"`
	// Finding names the misbehavior that a [Found] annotation reports, such as "voted-twice".
	Finding string `json:"finding,omitempty"`
}

// What returns a description of the event in one line, without its sequence number and time, as in
// "sent raft/0→raft/1 Raft.RequestVote #3 42B".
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

// Stamp returns the event's virtual time in seconds, as in "1.250000s".
func (e *Event) Stamp() string { return Stamp(e.At) }

// Stamp formats a virtual time with six decimals, as in "1.250000s", so that columns line up.
func Stamp(at time.Duration) string { return fmt.Sprintf("%.6fs", at.Seconds()) }

// ShortStamp formats a virtual time with three decimals, as in "1.250s", for the text of a report.
func ShortStamp(at time.Duration) string { return fmt.Sprintf("%.3fs", at.Seconds()) }

// Printable converts s to one printable line. Each run of white space and unprintable characters
// becomes a single space, or is removed if it is at either end.
func Printable(s string) string {
	isSeparator := func(r rune) bool { return unicode.IsSpace(r) || !unicode.IsPrint(r) }
	return strings.Join(strings.FieldsFunc(s, isSeparator), " ")
}
