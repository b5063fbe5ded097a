package labtest

import (
	"reflect"
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// latecomers finds the messages of a run that a newer one of their kind has overtaken. A protocol
// that takes such a message for news is a common cause of a wrong answer.
type latecomers struct {
	sent     map[message]time.Duration
	newest   map[stream]time.Duration   // when the newest message that has arrived was sent
	answered map[string][]time.Duration // by client, when servers have replied to it
	all      []*latecomer               // in the order of their arrival
}

// A stream is the requests of one method on one link, or the replies to them.
type stream struct {
	caller, server, method string
	reply                  bool
}

// A message is one of a stream.
type message struct {
	stream
	n uint64
}

type latecomer struct {
	labrpc.Event
	sender, receiver string
	sent, arrived    time.Duration
	seq              int  // of the event of its arrival; 0 until that is published
	acted            bool // in that instant, the receiver wrote to its disk or reported a state
}

// watch follows the messages of a world. The scenario must not have sent any yet.
func (l *latecomers) watch(w *sim.World) {
	l.sent, l.newest = map[message]time.Duration{}, map[stream]time.Duration{}
	l.answered = map[string][]time.Duration{}
	w.OnMessage(func(e *labrpc.Event) { l.carried(e, w.Now()) })
	w.OnEvent(l.see)
}

// carried takes an event of the network.
func (l *latecomers) carried(e *labrpc.Event, now time.Duration) {
	m, sender, receiver := message{stream{e.From, e.To, e.Method, e.Reply}, e.N}, e.From, e.To
	if e.Reply {
		sender, receiver = receiver, sender
	}
	switch {
	case fault.IsClient(receiver):
		if e.Kind == labrpc.Replied {
			l.answered[receiver] = append(l.answered[receiver], now)
		}
	case e.Kind == labrpc.Sent, e.Kind == labrpc.Replied:
		l.sent[m] = now
	case e.Kind != labrpc.Delivered && e.Kind != labrpc.Returned:
	case l.sent[m] < l.newest[m.stream]:
		l.all = append(l.all, &latecomer{Event: *e, sender: sender, receiver: receiver,
			sent: l.sent[m], arrived: now})
	default:
		l.newest[m.stream] = l.sent[m]
	}
}

// see takes an event of the history, which comes at the end of its step.
func (l *latecomers) see(e sim.Event) {
	for _, m := range slices.Backward(l.all) {
		if m.arrived != e.At {
			return
		}
		switch e.Kind {
		case m.Kind.String():
			if m.seq == 0 && e.Node == m.From && e.To == m.To && e.N == m.N {
				m.seq = e.Seq
			}
		case "append", "replace", "report":
			m.acted = m.acted || machineOf(e) == m.receiver
		}
	}
}

// before returns the last latecomer that could have led to an answer, nil if there is none. A
// suspect comes before any other.
func (l *latecomers) before(answer *linear.Operation) (last *latecomer) {
	given := l.given(answer)
	for _, m := range l.all {
		if m.arrived <= given && (last == nil || m.suspect(answer) || !last.suspect(answer)) {
			last = m
		}
	}
	return last
}

// suspect reports whether there is a sign that the message has led to an answer: its receiver has
// acted on it, or it carries the answer. Most late messages are ignored, and rightly so.
func (m *latecomer) suspect(answer *linear.Operation) bool {
	return m.acted || carries(reflect.ValueOf(m.Body()), answer.Output)
}

// carries reports whether a decoded message has a value in it, other than a zero or a flag.
func carries(v reflect.Value, value any) bool {
	if !v.IsValid() || !v.CanInterface() || v.IsZero() || v.Kind() == reflect.Bool {
		return false
	}
	var parts []reflect.Value
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		parts = append(parts, v.Elem())
	case reflect.Struct:
		for i := range v.NumField() {
			parts = append(parts, v.Field(i))
		}
	case reflect.Slice, reflect.Array, reflect.Map:
		for _, item := range v.Seq2() {
			parts = append(parts, item)
		}
	}
	return reflect.DeepEqual(v.Interface(), value) ||
		slices.ContainsFunc(parts, func(part reflect.Value) bool { return carries(part, value) })
}

// given returns when a server has sent an answer.
func (l *latecomers) given(answer *linear.Operation) time.Duration {
	given := answer.Return.At // the reply may have been on its way for long
	for _, at := range l.answered[linear.ClientName(answer.Client)] {
		if answer.Call.At <= at && at <= answer.Return.At {
			given = at
		}
	}
	return given
}

// repliesBetween counts the replies to clients between a latecomer and a later answer.
func (l *latecomers) repliesBetween(m *latecomer, answer *linear.Operation) (n int) {
	given := l.given(answer)
	for _, times := range l.answered {
		first, _ := slices.BinarySearch(times, m.arrived)
		end, _ := slices.BinarySearch(times, given)
		n += end - first
	}
	return n
}

// manyReplies after a latecomer make it an unlikely cause. It may still have damaged a key or a
// replica that nobody has read meanwhile.
const manyReplies = 20

// line tells of the arrival, which is so many replies before the wrong one. Only a suspect
// is marked.
func (m *latecomer) line(replies int, suspect bool) trace.Told {
	what := contract.Verbatim(m.Method)
	if m.Reply {
		what = contract.Say("the reply to %s", m.Method)
	}
	if body := m.Body(); body != nil {
		what = contract.Say("%s %s", what, trace.AppendValue(nil, body, mostInLine))
	}
	words := contract.Say("gets a late message, a possible cause: %s, which %s sent at %s", what,
		m.sender, trace.Stamp(m.sent))
	if !suspect {
		words = contract.Say("gets a late message, perhaps harmless: %s, which %s sent at %s",
			what, m.sender, trace.Stamp(m.sent))
	} else if replies >= manyReplies {
		words = contract.Say("gets a late message (%d answers before the wrong answer): "+
			"%s, which %s sent at %s", replies, what, m.sender, trace.Stamp(m.sent))
	}
	return saying(trace.Told{At: m.arrived, Who: m.receiver, Seq: m.seq, Blamed: suspect}, words)
}

// mostInLine bounds the items of a list and the bytes of a text in a message that a story shows.
const mostInLine = 16
