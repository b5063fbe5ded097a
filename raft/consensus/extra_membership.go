package consensus

import (
	"math"
	"slices"
)

// membership follows the configurations in a node's log (§6), and keeps the node's voters and a
// leader's peers up to date.
type membership struct {
	configs configurations
	// wasMember says that this node has been in a configuration. It tells a server that was
	// removed from a new server that waits to be added.
	wasMember bool
	// notice is a committed configuration without this node, which another server has reported
	// although this node's log lacks it. Its index is 0 if there is none.
	notice indexedConfig
}

// members returns the configuration that this node uses.
func (n *Node) members() *Configuration { return n.ext.members.configs.latest().Configuration }

// readMembers adds to cs the configurations in the log from the index first on, in place of those
// that cs has there. The latest one takes effect at once.
func (n *Node) readMembers(cs configurations, first int) {
	for entries := range n.log.parts(first, n.log.lastIndex()) {
		cs, first = cs.write(first, entries), first+entries.Count
	}
	m := &n.ext.members
	if len(m.configs) == 0 || cs.latest() != m.configs.latest() {
		n.voters = cs.latest().sets()
	}
	m.configs = cs
	m.wasMember = m.wasMember || cs.hasSince(0, n.cfg.ID)
}

// restoreMembers finds the configurations in the log that was on the disk.
func (n *Node) restoreMembers(restored Restored) {
	n.ext.members.wasMember = restored.SnapshotIndex > 0
	n.adoptMembers(restored.Members)
}

// adoptMembers starts over with the log's snapshot. members is the encoded configuration of that,
// or nil if the cluster still has its initial members.
func (n *Node) adoptMembers(members []byte) {
	cs := configurations{{Configuration: &Configuration{Members: n.cfg.Members}}}
	if c, err := decodeConfiguration(members); err == nil {
		cs = configurations{{&c, n.log.snapshotIndex}}
	}
	n.readMembers(cs, n.log.snapshotIndex+1)
}

// syncPeers gives a leader a progress for each other server of the present configuration. That of
// a removed server stays until dropRemoved drops it.
func (n *Node) syncPeers() {
	l, current := &n.lead, n.ext.members.configs.latest()
	for _, id := range current.servers() {
		if id != n.cfg.ID && l.peer(id) == nil {
			p := n.newProgress(id)
			n.connect(p)
			l.peers = append(l.peers, p)
		}
	}
	slices.SortFunc(l.peers, func(a, b *progress) int { return a.id - b.id })
	for _, p := range l.peers {
		if current.has(p.id) {
			p.link.leaving = leaving{}
		} else if p.link.leaving.index == 0 {
			p.link.leaving = leaving{index: current.index, since: n.now, committedAt: never}
		}
	}
}

// abstains reports whether this node must not campaign, and then makes it a follower. That is so
// for a learner and for a removed server, and for one whose term can't grow, which only a forged
// message brings about.
func (n *Node) abstains() bool {
	if n.removed() || n.currentTerm == math.MaxInt {
		n.role = Follower
		return true
	}
	if !n.mayLead() {
		n.role = Follower
		n.askIfRemoved()
		return true
	}
	return false
}

// mayLead reports whether this node is a voter, or was one in a configuration that may still be in
// force. As long as its removal is not committed, it may be the only server whose log is complete
// enough to be elected (dissertation §4.2.2).
func (n *Node) mayLead() bool {
	configs := n.ext.members.configs
	committed := configs.at(n.commitIndex).index
	return slices.ContainsFunc(configs, func(c indexedConfig) bool {
		return c.index >= committed && c.votes(n.cfg.ID)
	})
}
