package labrpc

import (
	"sync"
	"time"
)

// An EventKind says what happened to a message or a call.
type EventKind int

// The kinds of events, roughly in the order in which they happen.
const (
	Sent         EventKind = iota + 1 // a request was sent
	Tampered                          // a hook changed the message that was just sent
	Duplicated                        // there is another copy of that message
	Dropped                           // a request was lost
	Held                              // a message waits at the end of a link on hold
	Delivered                         // a request reached its handler
	Replied                           // a reply was sent
	ReplyDropped                      // a reply was lost
	Ignored                           // a reply arrived after its call had ended
	Returned                          // a reply reached the caller
	Failed                            // the call failed
)

var eventKinds = [...]string{
	Sent: "sent", Tampered: "tampered", Duplicated: "duplicated", Dropped: "dropped",
	Held: "held", Delivered: "delivered", Replied: "replied", ReplyDropped: "reply-dropped",
	Ignored: "ignored", Returned: "returned", Failed: "failed",
}

func (k EventKind) String() string {
	if k > 0 && int(k) < len(eventKinds) {
		return eventKinds[k]
	}
	return "unknown"
}

// An Event is something that happened to a message or a call.
//
// For a lost message, Why is the cause: "drop" (DropRequest or DropReply), "cut", "queue full",
// "hook", "unreliable" (the course's [Network.Reliable]), "no server", or a problem with the end.
// For a message that was sent, Why is "reorder" or "long reordering" if it is held back. For
// Failed, it is the error.
type Event struct {
	Kind   EventKind
	From   string // the caller
	To     string // the server, also for events about the reply
	Method string
	N      uint64    // the number of the call on its link, from 1
	Copy   int       // which copy of the message, from 0
	Reply  bool      // the event is about the reply
	OneWay bool      // the message was sent by ClientEnd.Send and has no reply
	Bytes  int       // size of the payload
	Sum    uint64    // hash of the arguments or the reply; 0 for a reply that reports an error
	Due    time.Time // when the message will arrive; zero if that is unknown or never
	Why    string    // the cause; see above
	Lost   EventKind // of Failed: Dropped or ReplyDropped, if that is the cause

	wire    *wire  // nil if there is no body
	payload []byte // immutable
}

// Body decodes the message and returns a pointer to a new value of the type that was sent. It
// returns nil if there is none, as in a reply that reports an error. It can be called at any later
// time.
func (e Event) Body() any {
	if e.wire == nil {
		return nil
	}
	return e.wire.fresh(e.payload)
}

// Observe calls f for every event from now on, one at a time. It replaces an earlier observer; nil
// removes it. F must not block. In a simulation, the engine calls f at the (virtual) time of the
// event, and in the same order in every run of a seed.
func (n *Network) Observe(f func(Event)) {
	if f != nil {
		f = n.driver.oneAtATime(f)
	}
	n.setPolicy(func(p *policy) { p.observer = f })
}

// note notifies the observer of an event.
func (n *Network) note(kind EventKind, m *message, due instant, why string) {
	if observer := n.policy.Load().observer; observer != nil {
		observer(n.event(kind, m, due, why))
	}
}

// noteSent notifies the observer that m was sent.
func (n *Network) noteSent(m *message, due instant, why string) {
	kind := Sent
	if m.isReply {
		kind = Replied
		if m.err != nil {
			why = m.err.Error()
		}
	}
	n.note(kind, m, due, why)
}

// noteCopy notifies the observer of the trip of x, which is m or a duplicate of it. Original is m
// as it was before any hook changed it.
func (n *Network) noteCopy(x, m, original *message, t trip) {
	if x != m {
		n.note(Duplicated, x, t.due, t.note)
		return
	}
	n.noteSent(original, t.due, t.note)
	if m != original {
		n.note(Tampered, m, t.due, "")
	}
}

// event describes something that happens to m.
func (n *Network) event(kind EventKind, m *message, due instant, why string) Event {
	c := m.call
	e := Event{
		Kind: kind, From: c.end.from, Method: c.method, N: c.number, Copy: m.copy,
		Reply: m.isReply, OneWay: c.oneWay(), Bytes: len(m.payload), Sum: m.sum, Why: why,
	}
	if c.route != nil {
		e.To = c.route.link.to
	}
	if kind == Failed {
		if lost, ok := c.err.(*lostError); ok && lost.reply {
			e.Lost = ReplyDropped
		} else if ok {
			e.Lost = Dropped
		}
	}
	if due > 0 {
		e.Due = n.base.Add(time.Duration(due))
	}
	if m.err == nil && m.payload != nil {
		e.wire, e.payload = m.wire, m.payload
	}
	return e
}

// A relay passes events to an observer in real time, one at a time and without holding a lock.
// While one goroutine calls the observer, others leave their events to it.
type relay struct {
	mu      sync.Mutex
	busy    bool
	waiting []relayed
}

type relayed struct {
	f func(Event)
	e Event
}

func (r *relay) pass(f func(Event), e Event) {
	r.mu.Lock()
	r.waiting = append(r.waiting, relayed{f, e})
	if r.busy {
		r.mu.Unlock()
		return
	}
	r.busy = true
	defer func() { // deferred because f may call runtime.Goexit
		r.busy = false
		r.mu.Unlock()
	}()
	for len(r.waiting) > 0 {
		next := r.waiting[0]
		r.waiting = r.waiting[1:]
		r.call(next)
	}
	r.waiting = nil
}

// call passes on one event. The caller holds r.mu, which call releases in between.
func (r *relay) call(x relayed) {
	r.mu.Unlock()
	defer r.mu.Lock()
	x.f(x.e)
}
