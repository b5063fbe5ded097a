package labtest

import (
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// latecomers finds the messages of a run that a newer one from their sender has overtaken. A
// protocol that takes such a message for news is a common cause of a wrong answer.
type latecomers struct {
	sent     map[message]time.Duration
	newest   map[route]time.Duration    // when the newest message that has arrived was sent
	answered map[string][]time.Duration // by client, when servers have replied to it
	all      []*latecomer               // in the order of their arrival
}

// A route is one direction between two nodes.
type route struct{ sender, receiver string }

// A message is a request, or the reply to it.
type message struct {
	route
	method string
	reply  bool
	n      uint64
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
	l.sent = map[message]time.Duration{}
	l.newest = map[route]time.Duration{}
	l.answered = map[string][]time.Duration{}
	w.OnMessage(func(e *labrpc.Event) { l.carried(e, w.Now()) })
	w.OnEvent(l.see)
}

// carried takes an event of the network.
func (l *latecomers) carried(e *labrpc.Event, now time.Duration) {
	sender, receiver := e.From, e.To
	if e.Reply {
		sender, receiver = receiver, sender
	}
	m := message{route{sender, receiver}, e.Method, e.Reply, e.N}
	switch {
	case fault.IsClient(receiver):
		if e.Kind == labrpc.Replied {
			l.answered[receiver] = append(l.answered[receiver], now)
		}
	case e.Kind == labrpc.Sent, e.Kind == labrpc.Replied:
		l.sent[m] = now
	case e.Kind != labrpc.Delivered && e.Kind != labrpc.Returned:
	case l.sent[m] < l.newest[m.route]:
		l.all = append(l.all, &latecomer{Event: *e, sender: sender, receiver: receiver,
			sent: l.sent[m], arrived: now})
	default:
		l.newest[m.route] = l.sent[m]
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
		case trace.KindAppend, trace.KindReplace, trace.KindReport:
			m.acted = m.acted || machineOf(e) == m.receiver
		}
	}
}

// before returns the latecomer that is most likely to have led to an answer that was given at a
// time, nil if there is none. Suspects are, in this order, a recent one that carries the answer, a
// recent one on which its receiver has acted, and an older one that carries the answer. Without a
// suspect, it returns the last latecomer, which was probably ignored.
func (l *latecomers) before(answer any, given time.Duration, onlyActed bool) (
	best *latecomer, suspect bool) {
	values := valuesOf(answer)
	for _, m := range slices.Backward(l.all) {
		if m.arrived > given || (onlyActed && !m.acted) {
			continue
		}
		switch recent := l.repliesBetween(m, given) < manyReplies; {
		case suspect && !recent:
			return best, true
		case carries(m.Body(), values):
			return m, true
		case !suspect && m.acted && recent:
			best, suspect = m, true
		case best == nil:
			best = m
		}
	}
	return best, suspect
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

// repliesBetween counts the replies to clients between a latecomer and a later time.
func (l *latecomers) repliesBetween(m *latecomer, given time.Duration) (n int) {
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
