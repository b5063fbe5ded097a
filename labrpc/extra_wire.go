package labrpc

import (
	"fmt"
	"reflect"
	"sync"

	"6.824/labgob"
	"6.824/labrpc/internal/stale"
)

// encode fills in the request of c, with the arguments or with the reason why it can't be sent.
func (c *call) encode(args any) {
	m := &c.request
	m.call = c
	if !c.oneWay() && !c.ignoresReply {
		if m.err = checkReply(c.replyDest); m.err != nil {
			return
		}
	}
	w, err := wireFor(reflect.TypeOf(args))
	if err == nil {
		buf := m.payload // a spare call brings a buffer
		if buf == nil {
			buf = m.small[:0]
		}
		err = m.encode(w, buf, args)
	}
	if err != nil {
		m.err = fmt.Errorf("arguments: %w (%w)", err, ErrNotSent)
	}
}

// checkReply returns an error unless a reply can be stored in reply.
func checkReply(reply any) error {
	if v := reflect.ValueOf(reply); v.Kind() != reflect.Pointer || v.IsNil() {
		return fmt.Errorf("%w: the reply must be a non-nil pointer, not a %T", ErrBadType, reply)
	}
	return nil
}

// encode makes v the body of m. It uses buf, which is empty, if that is large enough.
func (m *message) encode(w *wire, buf []byte, v any) (err error) {
	m.wire = w
	m.payload, err = w.encode(buf, v)
	if err == nil && m.call.end.net.policy.Load().observer != nil {
		m.sum = w.codec.Sum(m.payload)
	}
	return err
}

// A wire encodes and decodes values of one type.
type wire struct {
	typ     reflect.Type // not a pointer
	pointer bool         // the sender's values are pointers to typ
	packed  bool         // a pointer to typ is a packed
	codec   *labgob.Codec
}

var wires sync.Map // reflect.Type → *wire

// wireFor returns the wire for values of type t. A pointer is sent as the value it points to.
func wireFor(t reflect.Type) (*wire, error) {
	if w, ok := wires.Load(t); ok {
		return w.(*wire), nil
	}
	if t == nil {
		return nil, fmt.Errorf("%w: nil", ErrBadType)
	}
	base := t
	for depth := 0; base.Kind() == reflect.Pointer; depth++ {
		if base = base.Elem(); depth > 100 {
			return nil, fmt.Errorf("%w: %v points to itself", ErrBadType, t)
		}
	}
	codec, err := labgob.CodecFor(base)
	if err != nil {
		return nil, fmt.Errorf("%w: %v cannot be sent: %w", ErrBadType, t, err)
	}
	w, _ := wires.LoadOrStore(t, &wire{base, base != t, isPacked(base), codec})
	return w.(*wire), nil
}

// encode appends the encoding of v to dst.
func (w *wire) encode(dst []byte, v any) (b []byte, err error) {
	if w.packed {
		b, err = w.pack(dst, v)
	} else {
		b, err = w.codec.Append(dst, v)
	}
	return b, unsendable(v, err)
}

// unsendable wraps the error, if any, from encoding v.
func unsendable(v any, err error) error {
	if err != nil {
		err = fmt.Errorf("%w: a %T cannot be sent: %w", ErrBadType, v, err)
	}
	return err
}

// decode decodes b into the value that v points to.
func (w *wire) decode(b []byte, v any) (err error) {
	if w.packed {
		err = w.unpack(b, v)
	} else {
		err = w.codec.Decode(b, v)
	}
	switch {
	case err == nil:
		return nil
	case reflect.TypeOf(v) == reflect.PointerTo(w.typ): // the type of another process is not known
		return fmt.Errorf("%w: cannot decode the message into a %T: %w", ErrBadType, v, err)
	}
	return fmt.Errorf("%w: cannot decode a %v into a %T: %w", ErrBadType, w.typ, v, err)
}

// fresh decodes b into a new value and returns a pointer to it, or nil if b is invalid.
func (w *wire) fresh(b []byte) any {
	p := reflect.New(w.typ).Interface()
	if w.decode(b, p) != nil {
		return nil
	}
	return p
}

// decode decodes a reply into the caller's variable, and reports an old value that survives there.
func (c *call) decode(m *message) error {
	labgob.CheckDefault(c.replyDest)
	n, reply := c.end.net, reflect.Indirect(reflect.ValueOf(c.replyDest))
	reused := n.staleReply != nil && reply.IsValid() && !reply.IsZero()
	if err := m.wire.decode(m.payload, c.replyDest); err != nil {
		return fmt.Errorf("reply: %w", err)
	}
	if reused {
		if field := stale.In(reply, reflect.ValueOf(m.wire.fresh(m.payload))); field != "" {
			n.staleReply(c.failure(field))
		}
	}
	return nil
}
