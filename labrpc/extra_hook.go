package labrpc

import (
	"bytes"
	"cmp"
	"reflect"
	"slices"
	"strings"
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

// InFlight returns the messages that are on their way, as events Sent or Replied, and Held for
// those that wait at the end of a link. They are sorted by link, call and copy. Only a callback of
// [Network.At] in a simulation may call it.
func (n *Network) InFlight() (all []Event) {
	for _, x := range n.flights() {
		kind := Sent
		if x.due == 0 {
			kind = Held
		} else if x.message.isReply {
			kind = Replied
		}
		all = append(all, n.event(kind, x.message, x.due, ""))
	}
	slices.SortStableFunc(all, func(a, b Event) int {
		return cmp.Or(strings.Compare(a.From, b.From), strings.Compare(a.To, b.To),
			cmp.Compare(a.N, b.N), cmp.Compare(a.Copy, b.Copy))
	})
	return all
}

// Intercept applies a verdict to a message of [Network.InFlight], and reports whether it is still
// on its way. Only a callback of [Network.At] in a simulation may call it.
func (n *Network) Intercept(e Event, v Verdict) bool {
	all := n.flights()
	i := slices.IndexFunc(all, func(x entry) bool {
		m, l := x.message, x.message.call.route.link
		return l.from == e.From && l.to == e.To && m.call.number == e.N && m.copy == e.Copy &&
			m.isReply == e.Reply
	})
	if i < 0 {
		return false
	}
	m, c, p := all[i].message, all[i].message.call, n.policy.Load()
	due := max(all[i].due, n.driver.now()).add(v.Delay)
	for range v.Duplicates {
		twin := *m
		twin.copy = c.copies
		c.copies++
		c.addLive(1)
		n.note(Duplicated, &twin, due, "")
		n.driver.arriveAt(due, &twin)
	}
	switch {
	case v.Drop:
		n.withdraw(m)
		n.drop(m, c.timeout(p.maxTimeout()), "hook")
	case v.Delay > 0:
		n.withdraw(m)
		n.driver.arriveAt(due, m)
	}
	return true
}

// scheduled returns the events of a simulation. Other networks don't show theirs.
func (n *Network) scheduled() *heap {
	if g, ok := n.driver.(*engine); ok {
		return &g.heap
	}
	return new(heap)
}

// flights returns the arrivals that are scheduled, and the held messages as arrivals at time 0.
func (n *Network) flights() (all []entry) {
	for _, x := range n.scheduled().entries {
		if x.message != nil {
			all = append(all, x)
		}
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, l := range n.links {
		l.mu.Lock()
		for _, m := range l.held {
			all = append(all, entry{message: m})
		}
		l.mu.Unlock()
	}
	return all
}

// withdraw takes a message off its way.
func (n *Network) withdraw(m *message) {
	l := m.link()
	l.mu.Lock()
	l.held = slices.DeleteFunc(l.held, func(x *message) bool { return x == m })
	l.mu.Unlock()
	h := n.scheduled()
	h.entries = slices.DeleteFunc(h.entries, func(x entry) bool { return x.message == m })
	slices.SortFunc(h.entries, func(a, b entry) int { // a sorted list is a heap
		if a.before(b) {
			return -1
		}
		return 1
	})
}
