package consensus

// ExtraOutput is what the extensions add to an [Output].
type ExtraOutput struct {
	// Changed is the first index that was written to the log since the last output, 0 if none was.
	Changed int

	// The results of Read, Transfer and ChangeMembers.
	Reads          []ReadDone
	Transferred    *TransferDone
	MembersChanged []MembersChanged

	// With Options.SnapshotsOnDisk. Save and Load are repeated, so a busy driver may ignore them.
	Save     *Incoming // to be made durable beside the present snapshot, and answered by [Saved]
	Deferred []Receive // requests without a reply, to be passed in again after the save
	Load     *Snapshot // to be read after the write, and answered by [Loaded]

	// Err says that the disk has lost entries that this server had acknowledged. It may have lost
	// votes, too, so the driver must stop the node and drop this output.
	Err error
}

// beforeTake prepares the links of a leader for replicate.
func (n *Node) beforeTake() {
	round := n.ext.lead.reads.sendRound()
	for _, p := range n.lead.peers {
		p.link.detectLosses(n.now)
		if p.link.roundSent < round { // a read waits for replies to the new round
			p.mustSend = true
		}
	}
}

// afterTake completes the output.
func (n *Node) afterTake() {
	out := n.out
	// A leader whose disk can't keep up waits for it.
	if out.Parallel && out.Entries.Size()+n.unwrittenBytes() > n.cfg.MaxInflightBytes {
		n.takeWrites(false)
		out.Parallel = false
	}
	if n.cfg.SnapshotsOnDisk {
		n.log.snapshot = nil
	}
}

// emptyOutput returns a recycled output if there is one.
func (n *Node) emptyOutput() *Output {
	out := n.ext.spare
	if out == nil {
		return new(Output)
	}
	n.ext.spare = nil
	return out
}

// Recycle lets the node reuse the memory of an output that the caller no longer uses.
func (n *Node) Recycle(out *Output) {
	messages, replies, apply := recycle(out.Messages), recycle(out.Replies), recycle(out.Apply)
	proposed, reads := recycle(out.Proposed), recycle(out.Reads)
	*out = Output{}
	out.Messages, out.Replies, out.Apply = messages, replies, apply
	out.Proposed, out.Reads = proposed, reads
	n.ext.spare = out
}

func recycle[T any](s []T) []T {
	const most = 4096 // elements; the memory of a rare burst is not kept
	if cap(s) > most {
		return nil
	}
	clear(s)
	return s[:0]
}
