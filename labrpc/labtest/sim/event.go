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

// An Event is something that happened in a run, such as a sent message or a crash. Which fields
// are set depends on Kind. [trace.Event] is the form stored in trace files.
type Event struct {
	Seq    int           // position in the run's total order, from 0
	At     time.Duration // virtual time since the world began
	Kind   string        // a constant of package trace, such as [trace.KindSent]
	Node   string        // the machine or client concerned; for an RPC, the caller
	To     string        // the server of an RPC
	Method string        // the method of an RPC, as "Service.Method"
	N      uint64        // the sequence number of an RPC on its link, or of a client's operation
	Copy   int           // the index among the copies of a duplicated message, from 0
	Bytes  int           // the size of the message or disk write
	Sum    uint64        // a hash of the message, write or state
	Text   string        // a description; for a network event, its cause, such as "cut"
	State  any           // the state that a process reported, or an operation's input or output

	// Words, if not nil, is the event's description in translatable form. The English description
	// is normally in Text. Some events use Text for a subtype, such as [trace.Printed], and keep
	// the English description in State.
	Words *contract.Message

	// Finding names the misbehavior that the event reports, such as "voted-twice", if any.
	Finding string
	// Lost is [labrpc.Dropped] or [labrpc.ReplyDropped] if the event is an RPC that failed because
	// its request or its reply was lost.
	Lost labrpc.EventKind
}

// Described returns a copy of e with Text and Words set to the given description.
func (e Event) Described(words contract.Message) Event {
	e.Text = words.String()
	e.Words = &words
	return e
}

// IsExit reports whether e records a call of [Process.Exit], as opposed to a crash.
func (e Event) IsExit() bool { return e.Words != nil && e.Words.Key == trace.Exits+"%s" }

// machine returns the name of the machine on which e happened. That is the first word of e.Node,
// since a process may report under several names, such as "kv/0 raft".
func (e *Event) machine() string {
	name, _, _ := strings.Cut(e.Node, " ")
	return name
}

// String returns e as one readable line.
func (e Event) String() string { return e.Message().String() }

// Message is [Event.String] in a form that can be translated.
func (e Event) Message() contract.Message {
	prefix := contract.Say("%6d %12s  %-10s", e.Seq, trace.Stamp(e.At), contract.Term(e.Kind))
	return e.describe(prefix, "  ")
}

// Brief is like [Event.String], but omits the sequence number, the time and the padding.
func (e Event) Brief() string { return strings.Join(strings.Fields(e.String())[2:], " ") }

// BriefMessage returns the text of [Event.Brief] as a message. The message is normally
// translatable. If a field of e has extra white space, which Brief removes, the message is fixed
// English text.
func (e Event) BriefMessage() contract.Message {
	if m := e.describe(contract.Term(e.Kind), " "); m.String() == e.Brief() {
		return m
	}
	return contract.Verbatim(e.Brief())
}

// describe returns prefix, followed by the location, the text and the state of e, with separator
// between these three. An RPC's location looks like "a→b Raft.RequestVote #3 42B".
func (e *Event) describe(prefix contract.Message, separator string) contract.Message {
	where := contract.Verbatim(e.Node)
	text := contract.Verbatim(e.Text)
	if e.To != "" { // The event is about an RPC.
		var copyLabel contract.Message
		if e.Copy > 0 {
			copyLabel = contract.Say(" copy %d", e.Copy)
		}
		where = contract.Say("%s→%s %s #%d%s %dB", e.Node, e.To, e.Method, e.N, copyLabel, e.Bytes)
		text = contract.Term(e.Text) // The causes of network events are fixed phrases.
	}
	if e.Words != nil && e.Words.String() == e.Text {
		text = *e.Words
	}
	m := contract.Join(separator, contract.Join(" ", prefix, where), text)
	if e.State != nil {
		m = contract.Say("%s%s%+v", m, separator, e.State)
	}
	return m
}

// AppendDigest appends an encoding of e to b, as input to the hash that identifies the run. The
// encoding covers all fields except Words, Finding and Lost.
func (e Event) AppendDigest(b []byte) []byte {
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

// appendString appends the length of s, and then s.
func appendString(b []byte, s string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}
