package labrpc

import (
	"bytes"
	"reflect"
	"slices"
	"time"
)

// A Message is a request or a reply, as a hook sees it.
type Message struct {
	From, To string // the caller and the server, also for a reply
	Method   string
	Reply    bool   // the message is a reply, which travels To→From
	OneWay   bool   // the message was sent by ClientEnd.Send
	N        uint64 // the number of the call on its link
	Body     any    // points to a copy of the arguments or the reply, which the hook may change
}

// A Verdict says what to do with a message. The zero Verdict lets it pass.
type Verdict struct {
	Drop       bool          // lose it
	Delay      time.Duration // delay it by this much, on top of other delays
	Duplicates int           // deliver this many additional copies
}

type hook struct{ see func(*Message) Verdict }

// Hook calls f for each message when it is sent, before the link's [Conditions] apply, until
// remove is called. Messages on a cut link are not shown, nor are replies that report an error
// such as [ErrNoMethod], since they have no body. Several hooks are called in the order in which
// they were set; each sees the changes of the previous ones, and their verdicts add up.
//
// F must not block. In a simulation, the engine calls it for one message at a time; in real time,
// it is called concurrently.
func (n *Network) Hook(f func(*Message) Verdict) (remove func()) {
	h := &hook{f}
	n.setPolicy(func(p *policy) { p.hooks = append(p.hooks, h) })
	return func() {
		n.setPolicy(func(p *policy) {
			p.hooks = slices.DeleteFunc(slices.Clone(p.hooks),
				func(x *hook) bool { return x == h })
		})
	}
}

// OnRequest is like [Network.Hook] for requests whose arguments are a T or a *T, whatever the
// method.
func OnRequest[T any](n *Network, f func(*Message, *T) Verdict) (remove func()) {
	return on(n, false, f)
}

// OnReply is like [Network.Hook] for replies that are a T.
func OnReply[T any](n *Network, f func(*Message, *T) Verdict) (remove func()) {
	return on(n, true, f)
}

func on[T any](n *Network, reply bool, f func(*Message, *T) Verdict) (remove func()) {
	return n.Hook(func(m *Message) Verdict {
		if body, ok := m.Body.(*T); ok && m.Reply == reply {
			return f(m, body)
		}
		return Verdict{}
	})
}

// inspect shows m to the hooks. If they change the body, inspect changes m and returns a copy of
// the original message. Otherwise it returns m as the original.
func (n *Network) inspect(m *message, p *policy) (v Verdict, original *message) {
	if len(p.hooks) == 0 || m.err != nil {
		return v, m
	}
	body := m.wire.fresh(m.payload)
	if body == nil {
		return v, m
	}
	c := m.call
	shown := Message{From: c.route.link.from, To: c.route.link.to, Method: c.method,
		Reply: m.isReply, OneWay: c.oneWay(), N: c.number, Body: body}
	for _, h := range p.hooks {
		x := h.see(&shown)
		if n.watcher != nil && x != (Verdict{}) {
			n.watcher.Judged(h, c.method, x)
		}
		v.Drop = v.Drop || x.Drop
		v.Delay += x.Delay
		v.Duplicates += max(x.Duplicates, 0)
	}
	w, err := m.wire, error(nil)
	if reflect.TypeOf(shown.Body) != reflect.PointerTo(w.typ) {
		// A hook has replaced the body by a value of another type.
		w, err = wireFor(reflect.TypeOf(shown.Body))
	}
	var payload []byte
	if err == nil {
		payload, err = w.encode(nil, shown.Body)
	}
	if err != nil {
		n.logOnce(err)
		return v, m
	}
	if w == m.wire && bytes.Equal(payload, m.payload) {
		return v, m
	}
	before := *m
	m.wire, m.payload = w, payload
	if p.observer != nil {
		m.sum = w.codec.Sum(payload)
	}
	return v, &before
}
