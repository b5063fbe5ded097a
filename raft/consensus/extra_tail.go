package consensus

import "bytes"

// A leader keeps compacted entries in memory for followers that are up and still need them.
// Without this tail, a follower that is slower than the service takes snapshots would be sent one
// after the other, forever. The tail is a log of its own, which ends where the node's log begins.

// tailStart returns the index before the first entry that the leader can send.
func (n *Node) tailStart() int {
	if tail := &n.ext.lead.tail; tail.entries.count > 0 {
		return tail.snapshotIndex
	}
	return n.log.snapshotIndex
}

// logAfter returns the log or its tail, whichever has the entry after an index.
func (n *Node) logAfter(index int) *log {
	if index < n.log.snapshotIndex {
		return &n.ext.lead.tail
	}
	return &n.log
}

// appendAfter is appendEntriesArgs for an index that may be in the tail.
func (n *Node) appendAfter(prevLogIndex int, entries Entries) *AppendEntriesArgs {
	m := n.appendEntriesArgs(prevLogIndex, entries)
	m.PrevLogTerm = n.logAfter(prevLogIndex).term(prevLogIndex)
	return m
}

// keepTail runs before a snapshot of size bytes replaces the log up to index.
func (n *Node) keepTail(index, size int) {
	if n.role != Leader || index <= n.log.snapshotIndex || index > n.commitIndex {
		return
	}
	start := index
	for _, p := range n.lead.peers {
		if p.link.state == probing || !p.link.sender.Responsive(n.now) {
			continue
		}
		has := p.matchIndex
		if p.link.state == sendingSnapshot {
			has = p.link.snapshot.Index
		}
		if n.tailStart() <= has && has < start &&
			n.sizeOf(has, index) <= max(size, n.cfg.TailBytes) {
			start = has
		}
	}
	tail := log{snapshotIndex: start, snapshotTerm: n.logAfter(start).term(start)}
	if old := &n.ext.lead.tail; start < n.log.snapshotIndex {
		tail.entries = old.entries.from(old.position(start + 1))
	}
	for part := range n.log.parts(tail.lastIndex()+1, index) {
		part.Encoded = bytes.Clone(part.Encoded) // or else it may keep a larger block alive
		tail.append(part)
	}
	n.ext.lead.tail = tail
}

// sizeOf returns the bytes of the entries after the index start, up to last, which is in the log.
func (n *Node) sizeOf(start, last int) int {
	size := n.log.size(max(start, n.log.snapshotIndex)+1, last)
	if start < n.log.snapshotIndex {
		size += n.ext.lead.tail.size(start+1, n.log.snapshotIndex)
	}
	return size
}
