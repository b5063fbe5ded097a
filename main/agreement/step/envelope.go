package step

import (
	"cmp"
	"fmt"
	"log/slog"
	"reflect"

	"6.824/labgob"
)

// An Envelope is the form of every message in a named cluster. It guards against mistakes such as
// a reused address, not against liars: package auth does that.
type Envelope struct {
	From ID
	To   Identity
	// Written is how many records the sender has ever made durable. Seen is the highest Written
	// that it has received from the addressee.
	Written, Seen uint64
	Type          string // of the message
	Body          []byte
}

// opened is an envelope for this node, with its message decoded.
type opened struct {
	*Envelope
	message any
}

// seal returns a message in the form in which it travels.
func (n *Node[R]) seal(m Message) any {
	if n.self.Cluster == "" {
		return m.Body
	}
	t := reflect.TypeOf(m.Body).Elem()
	e := &Envelope{From: n.self.ID, To: n.self, Written: n.journal.written, Seen: n.seen[m.To],
		Type: t.Name()}
	e.To.ID = m.To
	codec, err := labgob.CodecFor(t)
	if err == nil {
		e.Body, err = codec.AppendNamed(nil, m.Body)
	}
	if err != nil {
		panic(err) // a message type that can't be sent is a programming error
	}
	return e
}

// Open passes the message in an envelope to the core, unless it is for somebody else. Handlers is
// the receiver of the participant's RPCs, whose methods give the types of its messages.
func (n *Node[R]) Open(e *Envelope, handlers any) {
	if err := n.self.match("message", e.To); err != nil {
		n.refuse(e.From, err)
	} else if message, err := e.decode(handlers); err != nil {
		n.refuse(e.From, err)
	} else {
		n.post(Event{e.From, opened{e, message}})
	}
}

func (e *Envelope) decode(handlers any) (message any, err error) {
	h, ok := reflect.TypeOf(handlers).MethodByName(e.Type)
	if !ok || h.Type.NumIn() != 2 || h.Type.In(1).Kind() != reflect.Pointer {
		return nil, fmt.Errorf("unknown type of message %q", e.Type)
	}
	t := h.Type.In(1).Elem()
	codec, err := labgob.CodecFor(t)
	if err != nil {
		return nil, err
	}
	message = reflect.New(t).Interface()
	return message, codec.Decode(e.Body, message)
}

// witness notes how far the sender's disk has got. It returns an error if the sender has seen this
// node's disk further than it is. Where replicas may lie, their word can't stop a node.
func (n *Node[R]) witness(e *Envelope) error {
	if n.self.Byzantine || e.To.Byzantine {
		return nil
	}
	if e.Seen > n.journal.written {
		return fmt.Errorf("%w: it ends at record %d, and participant %d has heard of %d",
			ErrLostState, n.journal.written, e.From, e.Seen)
	}
	if e.Written > n.seen[e.From] {
		n.seen[e.From] = e.Written
	}
	return nil
}

// refuse logs why a message is dropped: the first, second, fourth and so on.
func (n *Node[R]) refuse(from ID, why error) {
	if count := n.refused.Add(1); count&(count-1) == 0 {
		cmp.Or(n.cfg.Logger, slog.Default()).Warn("message refused", "participant", n.self.ID,
			"from", from, "reason", why, "count", count)
	}
}
