package consensus

import "iter"

// Members returns the configuration that the node uses, and the index of the entry or snapshot
// that it is from, 0 if the cluster started with it. The configuration must not be modified.
func (n *Node) Members() (now *Configuration, index int) {
	latest := n.ext.members.configs.latest()
	return latest.Configuration, latest.index
}

// KnownMembers is like Members, except at a server that has learned of its removal from a
// [Removal] without receiving the entry. There it returns the members and the index of that
// Removal, which is above 0 even if the cluster started with these members.
func (n *Node) KnownMembers() (now *Configuration, index int) {
	if notice := n.ext.members.notice; notice.index > 0 {
		return notice.Configuration, notice.index
	}
	return n.Members()
}

// Term returns the term of the entry at index, or -1 if the log does not have it.
func (n *Node) Term(index int) int { return n.log.term(index) }

// Entry returns the entry at index. ok is false if the log does not have it.
func (n *Node) Entry(index int) (e Entry, ok bool) {
	if index <= n.log.snapshotIndex || index > n.log.lastIndex() {
		return Entry{}, false
	}
	return n.log.entry(index), true
}

// Log yields the entries after the snapshot.
func (n *Node) Log() iter.Seq[Entries] {
	return n.log.parts(n.log.snapshotIndex+1, n.log.lastIndex())
}

// LogSize returns the number of the entries after the snapshot, and their bytes.
func (n *Node) LogSize() (count, bytes int) {
	first, last := n.log.snapshotIndex+1, n.log.lastIndex()
	return last + 1 - first, n.log.size(first, last)
}
