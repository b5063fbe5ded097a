package consensus

import (
	"slices"
	"time"
)

// In the papers, a removed server is not told, and asks for votes forever (dissertation §4.2.3).
// Here it learns of its removal in one of two ways:
//
//   - Once the removal is committed, the leader sends it the log for a little longer. Until then
//     the leader sends it nothing, because the entry would only help it to win an election.
//   - If the server misses those appends, it times out and asks for pre-votes. Any server that
//     knows of the removal says so in its reply. A learner whose addition was lost with its leader
//     is told in this way, too.

// Removal tells a server that it is no member as of a committed entry.
type Removal struct {
	Index, Term int    // of that entry
	Members     []byte // the encoded configuration after it
}

// leaving is what a leader keeps about a server that it has removed.
type leaving struct {
	index int           // of the first configuration without the server
	since time.Duration // when that configuration was appended

	// committedAt is when the leader has found that the configuration is committed and that the
	// server stores it, or never. Once the server answers an append that was sent after this time,
	// it knows of its removal.
	committedAt time.Duration
}

// withholdsFrom reports whether a server gets no requests, because its removal is not committed.
func (n *Node) withholdsFrom(p *progress) bool { return p.link.leaving.index > n.commitIndex }

// dropRemoved stops sending to removed servers that know of their removal, or take too long.
func (n *Node) dropRemoved() {
	n.lead.peers = slices.DeleteFunc(n.lead.peers, func(p *progress) bool {
		l := &p.link.leaving
		if l.index == 0 {
			return false
		}
		if l.index <= min(p.matchIndex, n.commitIndex) {
			l.committedAt = min(l.committedAt, n.now)
		}
		knows := p.link.answeredSend > l.committedAt
		done := knows || n.now > l.since+silentTimeouts*n.cfg.ElectionTimeout
		if done {
			n.disconnect(p)
		}
		return done
	})
}

// askIfRemoved lets a server without a vote, which hears from no leader, find out whether it was
// removed. It asks for pre-votes only to get the replies: it stays a follower, and counts nothing.
func (n *Node) askIfRemoved() {
	if n.ext.members.wasMember {
		n.beginRound(n.currentTerm+1, true)
	}
}

// removalOf returns the notice for a server that was removed or whose addition was lost, as far as
// this node knows, or else nil. lastTerm is that of the server's last entry.
//
// A cluster that still has its first members has removed nobody. But a stranger with entries has
// got them from a leader that was adding it. That change is lost if a later term has committed.
func (n *Node) removalOf(id, lastTerm int) *Removal {
	c := n.ext.members.configs.at(n.commitIndex)
	additionLost := len(c.Voters) > 0 && 0 < lastTerm && lastTerm < n.log.term(n.commitIndex)
	if c.index == 0 && !additionLost || n.ext.members.configs.hasSince(n.commitIndex, id) {
		return nil
	}
	return &Removal{Index: n.commitIndex, Term: n.log.term(n.commitIndex), Members: c.encode()}
}

// settleAddition makes an idle new leader append a no-op if a server that is no member has entries
// that the leader lacks. They may add that server, until a commit of a later term rules them out.
func (n *Node) settleAddition(from int, m *RequestVoteArgs) {
	idle := n.role == Leader && n.log.lastIndex() < n.lead.termStart && !n.Transferring()
	lacksEntry := n.log.term(m.LastLogIndex) != m.LastLogTerm
	mayCommit := m.LastLogTerm >= n.log.term(n.commitIndex)
	if idle && lacksEntry && mayCommit && !n.ext.members.configs.hasSince(n.commitIndex, from) {
		n.appendOwn(Entry{Term: n.currentTerm, NoOp: true})
	}
}

// learnRemoval handles the removal notice in a reply, if there is one. The sender may be behind,
// and may not know that this node was added later. So if this node's log has the committed entry
// that the notice names, the node only commits that entry, and its own log decides. If the log
// lacks the entry, this node can't be elected anyway (§5.4.1), and loses nothing by believing the
// notice until it hears from a leader.
func (n *Node) learnRemoval(m *RequestVoteReply) {
	r := m.Removal
	if r == nil || r.Term < 1 || n.leader != nobody || !n.ofThisRound(m) {
		return
	}
	if n.log.Has(r.Index, r.Term) {
		n.commitTo(r.Index)
	} else if r.Index > n.ext.members.notice.index {
		if c, err := decodeConfiguration(r.Members); err == nil {
			n.ext.members.notice = indexedConfig{&c, r.Index}
		}
	}
	if n.removed() {
		n.becomeFollower(nobody)
	}
}

// removed reports whether this node has committed its removal, or believes a notice.
func (n *Node) removed() bool {
	m := &n.ext.members
	return m.notice.index > 0 || m.wasMember && !m.configs.hasSince(n.commitIndex, n.cfg.ID)
}
