package consensus

// removed reports whether this node knows that its removal is committed.
func (n *Node) removed() bool { return n.wasMember && !n.memberSince(n.commitIndex) }

// memberSince reports whether this node is in the configuration at index, or in a later one.
func (n *Node) memberSince(index int) bool {
	for i := len(n.configs) - 1; i >= 0; i-- {
		if c := n.configs[i]; c.has(n.cfg.ID) {
			return true
		} else if c.index <= index {
			break
		}
	}
	return false
}
