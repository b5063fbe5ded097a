package consensus

// In the paper, a follower learns of a commit with the next append, which may be a heartbeat
// interval away. Here the leader waits only for Options.CommitDelay.

// lacksCommit reports whether a peer stores committed entries without knowing that they are.
func (n *Node) lacksCommit(p *progress) bool {
	return p.link.commitSent < min(n.commitIndex, p.matchIndex)
}

// scheduleAnnouncement starts the timer of announceCommit.
func (n *Node) scheduleAnnouncement() {
	n.ext.lead.commitDue = min(n.ext.lead.commitDue, n.now+n.cfg.CommitDelay)
}

// announceCommit makes a request due for each peer that no other append has told the commit index.
// It also asks a peer whose backlog was full whether it still is.
func (n *Node) announceCommit() {
	n.ext.lead.commitDue = never
	for _, p := range n.lead.peers {
		p.mustSend = p.mustSend || n.lacksCommit(p) || p.link.full
	}
}
