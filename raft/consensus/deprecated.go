package consensus

// Deprecated: Use [RequestFailed].
type Lost = RequestFailed

// Busy reports whether this node leads, but the driver should hold commands back.
//
// Deprecated: Use [Node.HasRoom], which knows the size of the command.
func (n *Node) Busy() bool {
	if n.role != Leader || n.log.lastIndex() < n.lead.termStart {
		return false
	}
	return 2*n.lead.unwritten >= n.cfg.MaxInflightBytes || !n.HasRoom(0, n.cfg.MaxBacklogBytes)
}
