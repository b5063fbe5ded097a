package consensus

// A leader replicates its entries while it writes them, so that a commit takes as long as the
// slower of disk and network, and not both (dissertation §10.2.1). It may even commit an entry
// that it has not written yet, if the followers are a quorum.

// takeWrites moves the changes of term, vote and log to out. The output is Parallel only if the
// changes are nothing but entries that this leader has appended in its term, and not too many.
func (n *Node) takeWrites(out *Output, writing bool) {
	out.Changed, n.log.changed = n.log.changed, 0
	out.Parallel = n.role == Leader && !n.hardChanged && out.Snapshot == nil &&
		(n.log.unwritten == 0 || n.log.unwritten >= n.lead.termStart) &&
		n.lead.unwritten <= n.cfg.MaxInflightBytes
	if n.hardChanged {
		hard := HardState{n.currentTerm, n.votedFor}
		out.HardState, n.hardChanged = &hard, false
	}
	// Entries that arrive during a write share the next one.
	if n.log.unwritten > 0 && !(out.Parallel && writing) {
		out.First, n.log.unwritten = n.log.unwritten, 0
		out.Entries = n.log.slice(out.First, n.log.lastIndex())
	}
	if out.HardState != nil || out.Snapshot != nil || out.First > 0 {
		out.Written = Written{n.currentTerm, n.log.lastIndex()}
		n.lead.unwritten = 0
	}
}

// written advances the leader's own matchIndex once a write is durable. It ignores a write from an
// earlier term: another leader may have replaced those entries since, and the entries that are at
// their indices now may not be durable.
func (n *Node) written(ev Written) {
	if !n.leadsIn(ev.Term) {
		return
	}
	if p := n.lead.peer(n.cfg.ID); ev.LastIndex > p.matchIndex {
		p.matchIndex = ev.LastIndex
		n.advanceCommit()
	}
}
