package zab

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"6.824/main/agreement/quorum"
	"6.824/main/agreement/service"
	"6.824/main/agreement/step"
)

const (
	// interval is the time between two heartbeats.
	interval = 40 * time.Millisecond
	// timeout is the time after which a replica that is silent counts as dead.
	timeout = 4 * interval
)

type output = step.Output[record]

// peer is a replica as a pure step function. Either it looks for a leader, or it follows one. A
// leader follows itself, like everybody else.
type peer struct {
	id       step.ID
	replicas int
	rand     *rand.Rand

	acceptedEpoch uint64 // f.p: it has promised to ignore the leaders of earlier epochs
	currentEpoch  uint64 // f.a: its history is that of this epoch's leader
	history

	election *election   // while it looks for a leader
	channel  *channel    // to the leader that it follows
	leading  *leadership // while that is the replica itself
	next     time.Duration

	now time.Duration // of the present event
	out *output
}

func newPeer(id step.ID, replicas int, r *rand.Rand, written []record) *peer {
	p := &peer{id: id, replicas: replicas, rand: r}
	p.install(Snapshot{})
	for _, r := range written {
		p.replay(r)
	}
	return p
}

func (p *peer) quorum() int { return quorum.Majority(p.replicas) }

// Deadline implements [step.Core].
func (p *peer) Deadline() time.Duration { return p.next }

// Step implements [step.Core].
func (p *peer) Step(now time.Duration, e step.Event, out *output) {
	p.now, p.out = now, out
	switch m := e.Message.(type) {
	case nil:
		p.tick()
	case *Notification:
		p.notified(m)
	case *service.Request:
		p.request(m)
	case message:
		p.receive(m)
	}
}

// tick does what is due.
func (p *peer) tick() {
	switch {
	case p.election != nil:
		p.elect()
	case p.channel == nil: // it has just started
		p.out.Report(Recovered{p.acceptedEpoch, p.currentEpoch, p.snapshot, slices.Clone(p.txns)})
		p.look()
	case p.now >= p.channel.heard+timeout:
		p.look()
	case p.leading != nil:
		p.beat()
	case p.channel.received == 0: // its CEPOCH may be lost
		p.channel.resend(1, p.out)
		p.next = p.now + interval
	default:
		p.next = p.channel.heard + timeout
	}
}

// receive handles a packet, and those that have waited for it.
func (p *peer) receive(m message) {
	packet := *m.packet()
	c := p.end(packet)
	if c == nil && packet.N == 1 {
		c = p.connect(packet)
	}
	if c == nil {
		return
	}
	c.heard, c.Leader = p.now, cmp.Or(c.Leader, packet.Leader)
	if h, ok := m.(*Heartbeat); ok {
		c.beaten(h, p.out)
		if h.Leading {
			c.beat(p.out)
		}
		return
	}
	c.arrived(m)
	for p.end(packet) == c { // until it follows somebody else
		m := c.next()
		if m == nil {
			return
		}
		c.handle(m)
	}
}

// end returns this replica's end of the channel that a packet belongs to, nil if that is closed.
func (p *peer) end(packet Packet) *channel {
	c := p.channel
	if !packet.Leading {
		c = p.leading.channel(packet.From)
	}
	if c == nil || !c.owns(packet) {
		return nil
	}
	return c
}
