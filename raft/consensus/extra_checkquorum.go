package consensus

// checkQuorum steps down if no quorum has answered for an election timeout: there may be a new
// leader, which clients should look for (dissertation §6.2).
func (n *Node) checkQuorum() {
	n.ext.lead.quorumDue = n.now + n.cfg.ElectionTimeout
	active := n.voters.isQuorum(func(id int) bool {
		return id == n.cfg.ID || n.lead.peer(id).link.active
	})
	for _, p := range n.lead.peers {
		p.link.active = false
	}
	if !active {
		n.becomeFollower(nobody)
	}
}

// Alive reports that a peer is up and in a term, although it may be too busy for other messages.
type Alive struct{ From, Term int }

func (Alive) event() {}

// alive takes a sign of life for a heartbeat of the leader, or for a follower's reply to one.
func (n *Node) alive(ev Alive) {
	switch p := n.lead.peer(ev.From); {
	case ev.Term != n.currentTerm:
	case p != nil:
		p.link.active = true
	case n.role == Follower && n.leader != nobody && ev.From == n.leader:
		n.heardFromLeader(ev.Term, ev.From)
		n.sawLeader()
	}
}
