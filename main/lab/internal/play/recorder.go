package play

import (
	"encoding/json"
	"slices"
	"strconv"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// Bounds of what a frame contains.
const (
	mostMessageEvents = 4000    // the latest ones; other events have states, and are all kept
	mostInPage        = 40_000  // the latest events, of which the page forgets none: record.js
	mostInState       = 1 << 12 // items of a list or bytes of a text
	mostInMessage     = 1 << 8
)

// A recorder keeps the events of a run until a frame takes them. It encodes nothing before that,
// since most events of a replay are never shown.
type recorder struct {
	whole    bool // keep all events about messages, not only the latest
	events   []recorded
	messages int // how many of the events are about messages
	all      int // how many events there were, with those that are only shown
	first    int // the index, among all events, from which on none was discarded
	seen     int // how many events the history has
	answers  int // how many operations of clients have returned
	flying   map[call][]departure
	saw      func(*recorded) // is called with each event of the history
	sinks    []func(sim.Event)
	readers  []func(*labrpc.Event)

	intercept func(sim.Event) bool // may be nil
}

type recorded struct {
	sim.Event
	message *labrpc.Event // the message that the event has sent, if any
	place   int           // its index among all events
	reply   bool
	cause   int // the event that sent its message; -1 if there is none
}

type call struct {
	from, to string
	n        uint64
}

// A departure is the sending of one of a call's messages.
type departure struct {
	copy  int
	reply bool
	seq   int
	at    time.Duration
}

// Event implements [sim.Recording].
func (t *recorder) Event(e *sim.Event, message *labrpc.Event) {
	if e.Kind != trace.Shown || t.intercept == nil || !t.intercept(*e) {
		t.add(e, message)
	}
}

func (t *recorder) add(e *sim.Event, message *labrpc.Event) {
	r := recorded{Event: *e, message: message, place: t.all, cause: -1}
	t.all++
	if e.To != "" {
		t.follow(&r)
		t.messages++
	}
	t.events = append(t.events, r)
	if t.messages >= 2*mostMessageEvents {
		t.trim()
	}
	for _, sink := range t.sinks {
		sink(*e)
	}
	for _, read := range t.readers {
		if message != nil {
			read(message)
		}
	}
	if e.Kind == trace.KindReturn {
		t.answers++
	}
	if e.Kind != trace.Shown {
		t.seen++
		t.saw(&r)
	}
}

// Step implements [sim.Recording].
func (t *recorder) Step() {}

// follow keeps track of the messages in flight, and finds the cause of an arrival.
func (t *recorder) follow(r *recorded) {
	c := call{r.Node, r.To, r.N}
	flying := t.flying[c]
	switch r.Kind {
	case trace.KindSent, trace.KindReplied, trace.KindDuplicated:
		r.reply = r.Kind == trace.KindReplied ||
			(r.Kind == trace.KindDuplicated && len(flying) > 0 && flying[len(flying)-1].reply)
		t.flying[c] = append(flying, departure{r.Copy, r.reply, r.Seq, r.At})
	case trace.KindDelivered, trace.KindDropped, trace.KindReturned, trace.KindIgnored,
		trace.KindReplyDropped, trace.KindHeld, trace.KindTampered:
		i := slices.IndexFunc(flying, func(d departure) bool { return d.copy == r.Copy })
		if i < 0 { // the reply of a server that has crashed was never sent
			r.reply = r.Kind == trace.KindReplyDropped
			return
		}
		r.cause, r.reply = flying[i].seq, flying[i].reply
		if r.Kind == trace.KindHeld || r.Kind == trace.KindTampered {
			return
		}
		t.flying[c] = slices.Delete(flying, i, i+1)
		if len(flying) == 1 {
			delete(t.flying, c)
		}
	}
}

// departure returns the departure of a message in flight.
func (t *recorder) departure(c call, copy int) departure {
	for _, d := range t.flying[c] {
		if d.copy == copy {
			return d
		}
	}
	return departure{}
}

// trim forgets the earliest messages.
func (t *recorder) trim() {
	if t.whole {
		return
	}
	t.events = slices.DeleteFunc(t.events, func(r recorded) bool {
		if r.To == "" || t.messages <= mostMessageEvents {
			return false
		}
		t.messages--
		t.first = r.place + 1
		return true
	})
}

// take returns the events since the last call. They are valid until the run goes on.
func (t *recorder) take() []recorded {
	t.trim()
	events := t.events
	t.events, t.messages = t.events[:0], 0
	return events
}

// line returns the event as a trace has it.
func (r *recorded) line() trace.Event {
	e := trace.Event{Seq: r.Seq, At: r.At, Kind: r.Kind, Node: r.Node, To: r.To, Method: r.Method,
		N: r.N, Copy: r.Copy, Bytes: r.Bytes, Sum: r.Sum, Text: r.Text}
	if raw, ok := r.State.(json.RawMessage); ok && e.Inside() {
		e.State = raw
	} else if r.State != nil {
		e.State = trace.AppendValue(nil, r.State, mostInState)
	}
	return e
}

// appendEvents appends a list of JSON: the lines of a trace, with reply, cause and says.
func appendEvents(b []byte, events []recorded) []byte {
	b = append(b, '[')
	for i := range events {
		if i > 0 {
			b = append(b, ',')
		}
		r := &events[i]
		line := r.line()
		b = trace.AppendEvent(b, &line)
		b = b[:len(b)-len("}\n")]
		if r.reply {
			b = append(b, `,"reply":true`...)
		}
		if r.cause >= 0 {
			b = strconv.AppendInt(append(b, `,"cause":`...), int64(r.cause), 10)
		}
		if says := content(r.message); says != nil {
			b = append(append(b, `,"says":`...), says...)
		}
		b = append(b, '}')
	}
	return append(b, ']')
}

// content returns what a message says, nil if there is no message or it has no body.
func content(m *labrpc.Event) json.RawMessage {
	if m == nil {
		return nil
	}
	if body := m.Body(); body != nil {
		return trace.AppendValue(nil, body, mostInMessage)
	}
	return nil
}
