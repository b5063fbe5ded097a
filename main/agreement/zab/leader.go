package zab

import (
	"time"

	"6.824/main/agreement/service"
	"6.824/main/agreement/step"
)

// leadership is what a replica knows while it leads, or tries to.
type leadership struct {
	began     time.Duration
	followers []*follower // by ID; nil if there is no channel
	phase     phase       // the last one that a quorum has completed
	epoch     uint64      // e': later than all that followers had accepted when they connected
	counter   uint64      // of the last proposal
	committed Zxid        // the last committed transaction, once a quorum has synchronized
	ready     bool        // it may propose: ready(e') in the paper

	proposed map[step.ID]uint64 // by client: its latest request in this epoch
}

// follower is what a leader knows about a follower. Itself is one, too.
type follower struct {
	*channel
	phase phase
	last  Zxid // where its history ends
}

// phase is something that followers complete.
type phase int

const (
	connected    phase = iota + 1 // CEPOCH has arrived
	promised                      // ACK-E has arrived: phase 1, discovery, is complete
	synchronized                  // ACK-LD has arrived: phase 2, synchronization, is complete
)

// lead makes the replica a prospective leader.
func (p *peer) lead() {
	p.leading = &leadership{began: p.now, followers: make([]*follower, p.replicas),
		proposed: map[step.ID]uint64{}}
	p.follow(p.id)
}

// connect opens the leader's end of a channel, whose first packet has arrived. The follower has
// given up the one that it had before.
func (p *peer) connect(first Packet) *channel {
	if p.leading == nil || first.Leading || first.From < 0 || int(first.From) >= p.replicas {
		return nil
	}
	f := &follower{}
	end := Packet{From: p.id, Leading: true, Follower: first.Follower, Leader: p.rand.Uint64()}
	f.channel = newChannel(end, first.From, p.now, func(m message) { p.fromFollower(f, m) })
	p.leading.followers[first.From] = f
	return f.channel
}

// channel returns the channel to a follower, nil if there is none.
func (l *leadership) channel(to step.ID) *channel {
	if l == nil || to < 0 || int(to) >= len(l.followers) || l.followers[to] == nil {
		return nil
	}
	return l.followers[to].channel
}

// completed returns the followers that have completed a phase.
func (l *leadership) completed(phase phase) (all []*follower) {
	for _, f := range l.followers {
		if f != nil && f.phase >= phase {
			all = append(all, f)
		}
	}
	return all
}

// beat sends heartbeats, and closes the channels of followers that are silent or far behind. A
// leader that has lost its quorum gives up.
func (p *peer) beat() {
	l, alive := p.leading, 0
	for id, f := range l.followers {
		if f == nil || p.now >= f.heard+timeout || len(f.unacked) > window {
			l.followers[id] = nil
			continue
		}
		alive++
		f.beat(p.out)
	}
	p.next = p.now + interval
	if alive < p.quorum() && p.now >= l.began+timeout {
		p.look()
	}
}

func (p *peer) fromFollower(f *follower, m message) {
	switch m := m.(type) {
	case *CEpoch:
		p.cEpoch(f, m)
	case *AckEpoch:
		p.ackEpoch(f, m)
	case *AckLeader:
		p.ackLeader(f, m)
	case *Ack:
		p.ack(f, m.Zxid)
	}
}

// advance notes that a follower has completed a phase, and returns those that may begin the next
// one: none until a quorum has completed it, then the whole quorum, and after that each follower
// as it completes it.
func (p *peer) advance(f *follower, completed phase) (next []*follower) {
	f.phase = completed
	l := p.leading
	if l.phase >= completed {
		return []*follower{f}
	}
	if next = l.completed(completed); len(next) < p.quorum() {
		return nil
	}
	l.phase = completed
	return next
}

// cEpoch is step ℓ.1.1. A follower that comes when the epoch is fixed may have promised it, or a
// later one, to another prospective leader. It can join only an even later epoch.
func (p *peer) cEpoch(f *follower, m *CEpoch) {
	l := p.leading
	switch {
	case l.phase < connected:
		l.epoch = max(l.epoch, m.AcceptedEpoch+1)
	case m.AcceptedEpoch > l.epoch, m.AcceptedEpoch == l.epoch && l.phase < promised:
		p.look()
		return
	}
	for _, f := range p.advance(f, connected) {
		f.send(&NewEpoch{Epoch: l.epoch}, p.out)
	}
}

// ackEpoch is steps ℓ.1.2 and ℓ.2.1. In the paper, the leader takes over the most recent history
// of a quorum. Here it must have that already, or give up, as in ZooKeeper: the election has made
// sure that it normally does.
func (p *peer) ackEpoch(f *follower, m *AckEpoch) {
	l := p.leading
	if l.phase < promised && m.Standing.Compare(p.standing()) > 0 {
		p.look()
		return
	}
	f.last = m.Standing.Last
	before := l.phase
	next := p.advance(f, promised)
	if l.phase > before {
		l.committed = p.last() // once a quorum has accepted it
		p.out.Report(Established{l.epoch, l.committed})
	}
	for _, f := range next {
		f.send(&NewLeader{Epoch: l.epoch, Sync: p.sync(f.last)}, p.out)
	}
}

// ackLeader is step ℓ.2.2. If the follower has come late, its history has proposals in it, and
// this is their acknowledgement, too.
func (p *peer) ackLeader(f *follower, m *AckLeader) {
	for _, f := range p.advance(f, synchronized) {
		f.send(&CommitLeader{Zxid: p.leading.committed}, p.out)
	}
	p.ack(f, m.Last)
}

// request proposes a client's request, unless it was executed already: step ℓ.3.1. Followers that
// have got the leader's history get all later proposals.
func (p *peer) request(q *service.Request) {
	l := p.leading
	if int(q.Client) < p.replicas || q.Noop() {
		return // it is no client's
	}
	if _, executed := p.registers.Answered(q.Client, q.N); executed {
		if value, ok := p.registers.Apply(*q); ok {
			p.answer(*q, value)
		}
		return
	}
	if l == nil {
		p.forward(q)
		return
	}
	if !l.ready || q.N <= l.proposed[q.Client] {
		return
	}
	l.proposed[q.Client] = q.N
	l.counter++
	t := Txn{Zxid{l.epoch, l.counter}, *q}
	p.out.Report(Broadcast{t})
	for _, f := range l.completed(promised) {
		if f.to != p.id {
			f.send(&Propose{Txn: t}, p.out)
		}
	}
	p.accept(t) // at once: a follower that comes now must get it with the history
}

// ack is step ℓ.3.2.
func (p *peer) ack(f *follower, z Zxid) {
	l := p.leading
	f.last = z
	if z.Compare(l.committed) <= 0 {
		return
	}
	followers, acked := l.completed(synchronized), 0
	for _, f := range followers {
		if f.last.Compare(z) >= 0 {
			acked++
		}
	}
	if acked < p.quorum() {
		return
	}
	l.committed = z
	for _, f := range followers {
		f.send(&Commit{Zxid: z}, p.out)
	}
}

// answer answers a client.
func (p *peer) answer(q service.Request, value string) {
	r := &service.Reply{From: p.id, N: q.N, Value: value, Leader: p.id}
	if p.channel != nil {
		r.Leader = p.channel.to
	}
	p.out.Send(q.Client, r)
}
