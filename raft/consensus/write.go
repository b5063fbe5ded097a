package consensus

// A leader replicates its entries while it writes them, so that a commit takes as long as the
// slower of disk and network, and not both (dissertation §10.2.1). It may even commit an entry
// that it has not written yet, if the followers are a quorum.

// takeWrites moves the changes of term, vote and log to the output. That is Parallel only if the
// changes are nothing but entries that this leader has appended in its term.
func (n *Node) takeWrites(writing bool) {
	out := n.out
	onlyOwnEntries := n.log.unwritten == 0 || n.log.unwritten >= n.lead.termStart
	out.Parallel = n.role == Leader && onlyOwnEntries && !n.hardChanged && out.Snapshot == nil
	if out.Parallel && writing { // entries that arrive during a write share the next one
		return
	}
	if n.hardChanged {
		out.HardState = &HardState{n.currentTerm, n.votedFor}
		n.hardChanged = false
	}
	if n.log.unwritten > 0 {
		out.First, out.Entries = n.log.unwritten, n.log.slice(n.log.unwritten, n.log.lastIndex())
		n.log.unwritten = 0
	}
	if out.HardState != nil || out.Snapshot != nil || out.First > 0 {
		out.Written = Written{n.currentTerm, n.log.lastIndex()}
	}
}

// written advances the leader's own matchIndex once a write is durable. It ignores a write from an
// earlier term: another leader may have replaced those entries since, and the entries that are at
// their indices now may not be durable.
func (n *Node) written(ev Written) {
	if n.leadsIn(ev.Term) && ev.LastIndex > n.lead.durable {
		n.lead.durable = ev.LastIndex
		n.advanceCommit()
	}
}
