package consensus

import "fmt"

// The paper's disks lose nothing. A real one may be wiped, or be replaced by an old backup.

// lostEntries reports whether a reply denies an entry that the peer had acknowledged before the
// request was sent. No delay explains that: its disk has lost the entry.
//
// The leader then forgets the peer's progress, and probes at the last index that the peer had
// acknowledged. A learner is sent the log again. A voter stops: see checkLostEntry.
func (n *Node) lostEntries(from int, m *AppendEntriesReply) bool {
	if m.Success || !n.leadsIn(m.Term) {
		return false
	}
	p := n.lead.peer(from)
	if m.Seq <= p.link.matchSeq || m.ConflictIndex <= 0 || m.PrevLogIndex > p.matchIndex {
		return false
	}
	lost, leaving := p.matchIndex, p.link.leaving
	n.disconnect(p)
	*p = progress{id: p.id, nextIndex: lost + 1, mustSend: true}
	n.connect(p)
	p.link.lostIndex, p.link.leaving = lost, leaving
	return true
}

// wasAcknowledged reports whether a request probes for an entry that a voter has lost.
func (n *Node) wasAcknowledged(p *progress, m *AppendEntriesArgs) bool {
	l := &p.link
	return l.state == probing && l.lostIndex > 0 && m.PrevLogIndex <= l.lostIndex &&
		n.voters.has(p.id)
}

// checkLostEntry stops this server if the leader says that the server has acknowledged the entry
// that it lacks. Receiving the entry again would not make the server safe, because a disk that has
// lost an entry may have lost a vote, too.
func (n *Node) checkLostEntry(m *AppendEntriesArgs, reply *AppendEntriesReply) {
	if m.Acked && !reply.Success {
		n.out.Err = fmt.Errorf("entry %d was acknowledged to server %d, but is not in the log",
			m.PrevLogIndex, m.LeaderID)
	}
}
