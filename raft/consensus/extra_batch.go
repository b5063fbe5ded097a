package consensus

import "bytes"

// A driver may gather commands while the node is busy, and tell their callers the index at once.
// The node then appends all of them in one step. None of this is in the papers.

// ProposeBatch is a [Propose] for each entry, without a result. The entries must have the term and
// the room of a [Reservation], and must be the first event of their batch. The node copies them.
type ProposeBatch struct{ Entries Entries }

func (ProposeBatch) event() {}

// A Reservation promises that the commands of the next [ProposeBatch] get the indices after
// LastIndex, if the node still leads in Term.
type Reservation struct {
	Term, LastIndex int
	Room            int // the most bytes of entries; 0 if the node promises nothing
}

// maxReserved bounds the memory that a driver needs for gathering, in bytes.
const maxReserved = 512 << 10

// Reserve reserves the next indices, if the leader will append nothing itself before the next batch
// of events. Until then, the driver may step it only with Written and StepDown. The room is within
// that of [Node.HasRoom].
func (n *Node) Reserve(maxBacklog int) Reservation {
	// During a change of the members, a leader may append its own entries at any commit.
	if n.role != Leader || n.Transferring() || n.changingMembers() {
		return Reservation{}
	}
	room := min(maxBacklog-n.Uncommitted()-n.ext.backlog.unapplied,
		min(maxBacklog/2, n.cfg.MaxInflightBytes)-n.unwrittenBytes(), maxReserved)
	return Reservation{n.currentTerm, n.log.lastIndex(), max(room, 0)}
}

func (n *Node) proposeBatch(entries Entries) {
	if n.leadsIn(entries.First().Term) {
		if entries.Size() >= largeBatch { // the log would keep the driver's memory
			entries.Encoded = bytes.Clone(entries.Encoded)
		}
		n.log.append(entries)
	}
}
