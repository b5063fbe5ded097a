package sim

import (
	"encoding/binary"
	"fmt"
	"strings"
	"time"

	"6.824/labgob"
	"6.824/labrpc/labtest/trace"
)

// Event is one thing that happened in a world. Which fields are set depends on Kind. Package trace
// has the same type for files.
//
// The network's kinds are those of labrpc: sent, dropped, delivered and so on. The others are
// start, crash, restart, pause and resume (of a machine), began and ended (of a fault), lie (of a
// message that one has changed), append, replace and sync (of a disk), report (of a process's
// state), invoke and return (of a client's operation, see [History]), stall (of a goroutine), disk
// (of a machine whose disk a fault has exchanged), and note (of the scenario).
type Event struct {
	Seq    int           // position in the one order, from 0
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
}

// String returns e as one readable line.
func (e Event) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%6d %12s  %-10s", e.Seq, trace.Stamp(e.At), e.Kind)
	switch {
	case e.To != "":
		fmt.Fprintf(&b, " %s→%s %s #%d", e.Node, e.To, e.Method, e.N)
		if e.Copy > 0 {
			fmt.Fprintf(&b, " copy %d", e.Copy)
		}
		fmt.Fprintf(&b, " %dB", e.Bytes)
	case e.Node != "":
		fmt.Fprintf(&b, " %s", e.Node)
	}
	if e.Text != "" {
		b.WriteString("  " + e.Text)
	}
	if e.State != nil {
		fmt.Fprintf(&b, "  %+v", e.State)
	}
	return b.String()
}

// Brief returns e without its number and time.
func (e Event) Brief() string { return strings.Join(strings.Fields(e.String())[2:], " ") }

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
