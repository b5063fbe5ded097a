package consensus

// Status is a snapshot of a node's state.
type Status struct {
	ID                          int
	Role                        Role
	Term                        int
	VotedFor, Leader            int // -1 if none
	LastIndex, LastTerm         int // of the last log entry
	Unwritten                   int // how many of a leader's last entries are not durable yet
	CommitIndex                 int
	Applied                     int // index of the last Apply that Take has returned
	SnapshotIndex, SnapshotTerm int

	// Removed says that the server has learned that its removal is committed, or that its addition
	// was lost. After a restart, it may have to learn that again. If the server is added back,
	// Removed becomes false, but may be true until it hears from a leader: voters can lag behind.
	Removed bool
}

// Status returns the node's state.
func (n *Node) Status() Status {
	s := Status{
		ID: n.cfg.ID, Role: n.role, Term: n.currentTerm, VotedFor: n.votedFor, Leader: n.leader,
		LastIndex: n.log.lastIndex(), LastTerm: n.log.lastTerm(),
		CommitIndex: n.commitIndex, Applied: n.lastApplied,
		SnapshotIndex: n.log.snapshotIndex, SnapshotTerm: n.log.snapshotTerm,
		Removed: n.removed(),
	}
	if n.role == Leader {
		s.Unwritten = s.LastIndex - n.lead.durable
	}
	return s
}
