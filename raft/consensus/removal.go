package consensus

import (
	"slices"
	"time"
)

// In the papers, a removed server is not told, and asks for votes forever (dissertation §4.2.3).
// Here it learns of its removal in one of two ways:
//
//   - Once the removal is committed, the leader sends it the log for a little longer. Before that,
//     the entry would only help it to win an election.
//   - If it misses that, it times out and asks for pre-votes. Any server that knows of the removal
//     says so in its reply.

// leaving is what a leader keeps about a server that it has removed.
type leaving struct {
	index  int           // of the first configuration without it
	since  time.Duration // when that was appended
	toldAt time.Duration // any append after this makes it commit index; never if not yet
}

// dropRemoved stops sending to removed servers that know it, or that take too long.
func (n *Node) dropRemoved() {
	n.lead.peers = slices.DeleteFunc(n.lead.peers, func(p *progress) bool {
		l := &p.leaving
		if l.index == 0 {
			return false
		}
		if l.index <= min(p.matchIndex, n.commitIndex) {
			l.toldAt = min(l.toldAt, n.now)
		}
		done := p.heardSince > l.toldAt || n.now > l.since+silentTimeouts*n.cfg.ElectionTimeout
		if done {
			n.lead.retire(p)
		}
		return done
	})
}

// askIfRemoved asks for pre-votes on behalf of a learner that hears from no leader. It stays a
// follower, so it does not count them.
func (n *Node) askIfRemoved() {
	if n.wasMember {
		clear(n.votes)
		n.beginRound(n.currentTerm+1, true, false)
	}
}

// removalOf returns the news for a server that is no member, and otherwise nil.
func (n *Node) removalOf(id int) *Removal {
	c := n.configs.at(n.commitIndex)
	if c.index == 0 || n.configs.hasSince(n.commitIndex, id) {
		return nil
	}
	return &Removal{Index: n.commitIndex, Term: n.log.term(n.commitIndex), Members: c.encode()}
}

// learnRemoval handles such news. Its sender may be behind, and not know that this node was added.
// So if the log has the committed entry, the log decides. If not, this node can't be elected
// (§5.4.1), and loses nothing by believing the news until it hears from a leader.
func (n *Node) learnRemoval(m *RequestVoteReply) {
	r := m.Removal
	if r == nil || r.Term < 1 || n.leader != nobody || !n.ofThisRound(m) {
		return
	}
	if n.log.Has(r.Index, r.Term) {
		n.commitTo(r.Index)
	} else if c, err := decodeConfiguration(r.Members); err == nil && r.Index > n.told.index {
		n.told = indexed{&c, r.Index}
	}
	if n.removed() {
		n.stepDown()
	}
}

// removed reports whether this node knows that its removal is committed.
func (n *Node) removed() bool {
	return n.told.index > 0 || n.wasMember && !n.configs.hasSince(n.commitIndex, n.cfg.ID)
}
