// Package steptest, for suites, runs the cores of a protocol against each other without machines:
// one goroutine, and a network whose every delay the test chooses. So a test can count a
// protocol's messages and message delays, or play a schedule from a paper.
package steptest

import (
	"slices"
	"time"

	"6.824/labrpc/loop"
	"6.824/main/agreement/step"
)

// Lost is the delay of a message that never arrives.
const Lost = time.Duration(-1)

// Net is a number of participants and the messages between them. As on a [step.Node], a message of
// a participant to itself takes no time, and records are durable before messages leave.
type Net[R any] struct {
	// Boot returns the core of a participant that has written the given records.
	Boot func(id step.ID, written []R) step.Core[R]
	// Delay returns how long a message travels. Messages that arrive at the same time do so in the
	// order in which they were sent.
	Delay func(from, to step.ID, message any) time.Duration
	// Arrive is called for each message that arrives, also at somebody who does not exist, such as
	// a client. It may be nil.
	Arrive func(from, to step.ID, message any)
	// Observe is called for each event that a participant reports. It may be nil.
	Observe func(id step.ID, event any)

	now      time.Duration
	nodes    []*node[R]
	inFlight []message // by time of arrival
}

type node[R any] struct {
	core    step.Core[R]
	since   time.Duration // when it was started
	written []R
}

type message struct {
	at       time.Duration
	from, to step.ID
	body     any
}

// Now returns the time since the beginning.
func (n *Net[R]) Now() time.Duration { return n.now }

// Start starts participants 0 to count-1.
func (n *Net[R]) Start(count int) {
	for id := range step.ID(count) {
		n.nodes = append(n.nodes, &node[R]{})
		n.Restart(id)
	}
}

// Restart crashes a participant, if it is up, and starts it with what it has written.
func (n *Net[R]) Restart(id step.ID) {
	x := n.nodes[id]
	x.core = n.Boot(id, slices.Clone(x.written))
	x.since = n.now
	n.step(step.Event{From: id}, id)
}

// Crash stops a participant.
func (n *Net[R]) Crash(id step.ID) { n.nodes[id].core = nil }

// Send sends a message.
func (n *Net[R]) Send(from, to step.ID, body any) {
	d := n.Delay(from, to, body)
	if d == Lost {
		return
	}
	m := message{n.now + d, from, to, body}
	i := len(n.inFlight)
	for i > 0 && n.inFlight[i-1].at > m.at {
		i--
	}
	n.inFlight = slices.Insert(n.inFlight, i, m)
}

// Run lets time pass until a moment, and everything happen that is due by then.
func (n *Net[R]) Run(until time.Duration) {
	for {
		at, who := n.nextDeadline()
		switch {
		case len(n.inFlight) > 0 && n.inFlight[0].at <= min(at, until):
			m := n.inFlight[0]
			n.inFlight = n.inFlight[1:]
			n.now = m.at
			n.arrive(m)
		case at <= until:
			n.now = at
			n.step(step.Event{From: who}, who)
		default:
			n.now = until
			return
		}
	}
}

func (n *Net[R]) arrive(m message) {
	if n.Arrive != nil {
		n.Arrive(m.from, m.to, m.body)
	}
	if m.to >= 0 && int(m.to) < len(n.nodes) && n.nodes[m.to].core != nil {
		n.step(step.Event{From: m.from, Message: m.body}, m.to)
	}
}

// nextDeadline returns the earliest deadline, and whose it is.
func (n *Net[R]) nextDeadline() (at time.Duration, who step.ID) {
	at = loop.Never
	for id, x := range n.nodes {
		if x.core == nil || x.core.Deadline() == loop.Never {
			continue
		}
		if d := max(n.now, x.since+x.core.Deadline()); d < at {
			at, who = d, step.ID(id)
		}
	}
	return at, who
}

// step passes an event to a core, and then the messages that it sends to itself.
func (n *Net[R]) step(e step.Event, id step.ID) {
	x := n.nodes[id]
	for own := []step.Event{e}; len(own) > 0; {
		var out step.Output[R]
		for _, e := range own {
			x.core.Step(n.now-x.since, e, &out)
		}
		own = own[:0]
		if out.Compact {
			x.written = nil
		}
		x.written = append(x.written, out.Records...)
		for _, event := range out.Events {
			if n.Observe != nil {
				n.Observe(id, event)
			}
		}
		for _, m := range out.Messages {
			if m.To == id {
				own = append(own, step.Event{From: id, Message: m.Body})
			} else {
				n.Send(id, m.To, m.Body)
			}
		}
	}
}
