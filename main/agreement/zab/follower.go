package zab

import (
	"6.824/main/agreement/service"
	"6.824/main/agreement/step"
)

// follow begins to follow a prospective leader: step f.1.1.
func (p *peer) follow(leader step.ID) {
	first := Packet{From: p.id, Follower: p.rand.Uint64()}
	p.election, p.next = nil, p.now+interval
	p.channel = newChannel(first, leader, p.now, p.fromLeader)
	p.reply(&CEpoch{AcceptedEpoch: p.acceptedEpoch})
}

// reply sends a message to the leader.
func (p *peer) reply(m message) { p.channel.send(m, p.out) }

// forward passes a request on to the leader, which its client may be unable to reach.
func (p *peer) forward(q *service.Request) {
	if p.channel != nil && p.channel.received > 0 {
		p.out.Send(p.channel.to, q)
	}
}

func (p *peer) fromLeader(m message) {
	switch m := m.(type) {
	case *NewEpoch:
		p.newEpoch(m)
	case *NewLeader:
		p.newLeader(m)
	case *CommitLeader:
		p.commitLeader(m)
	case *Propose:
		p.accept(m.Txn)
	case *Commit:
		p.deliver(m.Zxid)
	}
}

// newEpoch is step f.1.2.
func (p *peer) newEpoch(m *NewEpoch) {
	if m.Epoch < p.acceptedEpoch {
		p.look()
		return
	}
	if m.Epoch > p.acceptedEpoch {
		p.write(record{Kind: promise, Epoch: m.Epoch})
		p.out.Report(Promised{m.Epoch})
	}
	p.reply(&AckEpoch{Standing: p.standing()})
}

// newLeader is step f.2.1. A crash may cut off the last records. So the new currentEpoch comes
// last: it must not be there without the history that it stands for.
func (p *peer) newLeader(m *NewLeader) {
	if m.Epoch != p.acceptedEpoch {
		p.look()
		return
	}
	switch m.Sync.How {
	case TRUNC:
		p.write(record{Kind: truncate, Txn: Txn{Zxid: m.Sync.Keep}})
	case SNAP:
		p.write(record{Kind: install, Snapshot: m.Sync.Snapshot})
		p.out.Report(Installed{m.Sync.Snapshot})
	}
	for _, t := range m.Sync.Txns {
		p.write(record{Kind: accept, Txn: t})
	}
	p.write(record{Kind: adopt, Epoch: m.Epoch})
	p.out.Report(Synchronized{m.Epoch, m.Sync.How, p.last()})
	p.reply(&AckLeader{Last: p.last()})
}

// commitLeader is step f.2.2. If this is the leader, it may propose now: step f.3.1.
func (p *peer) commitLeader(m *CommitLeader) {
	p.deliver(m.Zxid)
	if p.leading != nil {
		p.leading.ready = true
	}
}

// accept is step f.3.2.
func (p *peer) accept(t Txn) {
	p.write(record{Kind: accept, Txn: t})
	p.reply(&Ack{Zxid: t.Zxid})
}

// deliver executes the transactions up to z that have not been: steps f.2.2 and f.3.3.
func (p *peer) deliver(z Zxid) {
	for n := p.upTo(z); p.delivered < n; p.delivered++ {
		t := p.txns[p.delivered]
		value, ok := p.registers.Apply(t.Request)
		p.out.Report(Delivered{t})
		if ok && p.leading != nil && p.leading.ready {
			p.answer(t.Request, value)
		}
	}
	if p.compact() {
		p.rewrite()
	}
}
