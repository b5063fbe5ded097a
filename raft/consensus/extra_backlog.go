package consensus

// The paper's leader appends every command at once, and its followers accept every entry. If
// commands arrive faster than a disk, a link or a service can take them, their logs then grow
// without a bound. So a node counts the bytes of its backlog: the entries that its service has not
// applied yet. A leader with too many takes no commands, and a follower with too many asks the
// leader to pause. Both only delay entries, so neither has an effect on safety.

// backlog is the part of a node's backlog that is committed. [Node.Uncommitted] is the rest.
type backlog struct {
	unapplied int  // bytes of the committed entries that the service has not applied
	full      bool // the last Unapplied event has reached MaxBacklogBytes
}

// Unapplied reports the total size of the entries that earlier outputs have passed to the
// service, and that it has not applied yet. A driver that bounds the backlog begins each batch of
// events with it.
type Unapplied struct{ Bytes int }

func (Unapplied) event() {}

// Uncommitted returns the size in bytes of the entries that are not known to be committed.
func (n *Node) Uncommitted() int { return n.log.size(n.commitIndex+1, n.log.lastIndex()) }

// unwrittenBytes returns the size of the entries that the disk was not given yet.
func (n *Node) unwrittenBytes() int {
	if n.log.unwritten == 0 {
		return 0
	}
	return n.log.size(n.log.unwritten, n.log.lastIndex())
}

// HasRoom reports whether a command may be proposed now. If not, the driver should
// hold it back: the leader's backlog has reached maxBacklog bytes, or its next write is large
// enough. The first entry of a term always has room, since the leader needs it to commit the
// backlog (§5.4.2).
func (n *Node) HasRoom(command []byte, maxBacklog int) bool {
	if n.role != Leader || n.log.lastIndex() < n.lead.termStart {
		return true
	}
	if n.Uncommitted()+n.ext.backlog.unapplied >= maxBacklog {
		return false
	}
	// Half of the backlog is written while the other half travels. A write beyond
	// MaxInflightBytes would not be done in parallel: see afterTake.
	unwritten, size := n.unwrittenBytes(), Entry{Term: n.currentTerm, Data: command}.Size()
	staysParallel := unwritten+size <= n.cfg.MaxInflightBytes
	return unwritten == 0 || (unwritten < maxBacklog/2 && staysParallel)
}

// recordFull notes whether a peer's backlog is full. While it is, the peer gets no entries, and a
// snapshot once those are compacted. If a commit may depend on the peer, the leader soon asks it
// again.
func (n *Node) recordFull(p *progress, full bool) {
	p.link.full = full
	if full && n.commitIndex < n.log.lastIndex() {
		n.scheduleAnnouncement()
	}
}
