package sim

import (
	"encoding/binary"
	"strings"
	"time"

	"6.824/labgob"
	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
)

// Event is one thing that happened in a world. Which fields are set depends on Kind. Package trace
// has the same type for files, and the kinds as constants, such as [trace.KindSent].
type Event struct {
	Seq    int           // position in the run's total order, from 0
	At     time.Duration // virtual time since the world began
	Kind   string
	Node   string // where it happened; a message's sender; an operation's client
	To     string // a message's receiver
	Method string // a message's Service.Method
	N      uint64 // a call's number on its link; an operation's number at its client
	Copy   int    // which copy of a duplicated message
	Bytes  int    // encoded size
	Sum    uint64 // fingerprint of the message, write or state
	Text   string // the cause, or a description
	State  any    // what was reported; an operation's input or output

	// Words is the description in a form that can be translated, or nil. In English it reads as
	// Text, or as State if Text only says what sort of event this is. It is not part of the
	// history.
	Words *contract.Message

	// Finding is as in [trace.Event], and not part of the history either.
	Finding string
	// Lost is as in [labrpc.Event]. The history has it only in Text.
	Lost labrpc.EventKind
}

// Described returns the event with a description as its Text and Words.
func (e Event) Described(words contract.Message) Event {
	e.Text = words.String()
	e.Words = &words
	return e
}

// IsExit reports whether a process has ended of its own accord: see [Process.Exit].
func (e Event) IsExit() bool { return e.Words != nil && e.Words.Key == trace.Exits+"%s" }

// machine returns the name of the machine at which e has happened. That is the first word of
// e.Node, since a process may report under several names, such as "kv/0 raft".
func (e *Event) machine() string {
	name, _, _ := strings.Cut(e.Node, " ")
	return name
}

// String returns e as one readable line.
func (e Event) String() string { return e.Message().String() }

// Message is [Event.String] in a form that can be translated.
func (e Event) Message() contract.Message {
	return e.describe(contract.Say("%6d %12s  %-10s", e.Seq, trace.Stamp(e.At),
		contract.Term(e.Kind)),
		"  ")
}

// Brief returns e without its number and time.
func (e Event) Brief() string { return strings.Join(strings.Fields(e.String())[2:], " ") }

// BriefMessage is [Event.Brief] in a form that can be translated.
func (e Event) BriefMessage() contract.Message {
	if m := e.describe(contract.Term(e.Kind), " "); m.String() == e.Brief() {
		return m
	}
	return contract.Verbatim(e.Brief())
}

// describe returns beginning, followed by the place, the text and the state of e. gap separates
// these three.
func (e *Event) describe(beginning contract.Message, gap string) contract.Message {
	where := contract.Verbatim(e.Node)
	text := contract.Verbatim(e.Text)
	if e.To != "" {
		var copied contract.Message
		if e.Copy > 0 {
			copied = contract.Say(" copy %d", e.Copy)
		}
		where = contract.Say("%s→%s %s #%d%s %dB", e.Node, e.To, e.Method, e.N, copied, e.Bytes)
		text = contract.Term(e.Text) // the network has few causes
	}
	if e.Words != nil && e.Words.String() == e.Text {
		text = *e.Words
	}
	m := contract.Join(gap, contract.Join(" ", beginning, where), text)
	if e.State != nil {
		m = contract.Say("%s%s%+v", m, gap, e.State)
	}
	return m
}

// AppendDigest appends everything that the run's digest covers of e to b.
func (e *Event) AppendDigest(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(e.Seq))
	b = binary.AppendVarint(b, int64(e.At))
	b = appendString(b, e.Kind)
	b = appendString(b, e.Node)
	b = appendString(b, e.To)
	b = appendString(b, e.Method)
	b = binary.AppendUvarint(b, e.N)
	b = binary.AppendVarint(b, int64(e.Copy))
	b = binary.AppendVarint(b, int64(e.Bytes))
	b = binary.AppendUvarint(b, e.Sum)
	b = appendString(b, e.Text)
	if e.State != nil {
		b = binary.AppendUvarint(b, labgob.Fingerprint(e.State))
	}
	return b
}

func appendString(b []byte, s string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}
