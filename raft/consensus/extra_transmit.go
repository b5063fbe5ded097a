package consensus

import (
	"iter"

	"6.824/raft/consensus/internal/flow"
)

// The rules say what a peer lacks, and this file turns that into requests. The peer's sender knows
// what is in flight already, what is lost, and for how much the link has room.

// unsent yields the first and the last index of each batch of whole entries to send now. The caller
// must transmit it. An entry that is too large for one request is not yielded, but sent in parts.
func (n *Node) unsent(p *progress) iter.Seq2[int, int] {
	return func(yield func(first, last int) bool) {
		for {
			first, last, ok := n.nextBatch(p)
			if !ok || !yield(first, last) {
				return
			}
		}
	}
}

// nextBatch is one step of unsent.
func (n *Node) nextBatch(p *progress) (first, last int, ok bool) {
	mode := flow.Pipelined
	if p.link.state == probing {
		mode = flow.OneAtATime
	}
	for !n.withholdsFrom(p) && !p.link.full {
		next, ok := p.link.sender.Next(n.now, flow.After(n.log.lastIndex()), mode)
		if !ok {
			break
		}
		room := min(p.link.sender.MessageSize(), n.cfg.MaxBatchBytes)
		first := next.From.Index
		source := n.logAfter(first - 1)
		e := source.entry(first)
		if next.From.Offset == 0 && len(e.Data) <= room && first < next.To.Index {
			return first, source.lastWithin(first, next.To.Index-1, room), true
		}
		part, carries := next.Cut(e.Data, room)
		e.Data = part.Data
		m := n.appendAfter(first-1, EntriesOf(e))
		m.Offset, m.More = part.Offset, !part.Last
		n.sendAppend(p, m, carries)
	}
	return 0, 0, false
}

// transmit sends a request with whole entries, or without any.
func (n *Node) transmit(p *progress, m *AppendEntriesArgs) {
	var carries flow.Span
	if m.Entries.Count > 0 {
		carries = flow.Span{From: flow.After(m.PrevLogIndex), To: flow.After(m.last())}
	}
	if !n.withholdsFrom(p) {
		n.sendAppend(p, m, carries)
	}
}

// sendAppend numbers m and sends it. carries is the part of the log that m contains.
func (n *Node) sendAppend(p *progress, m *AppendEntriesArgs, carries flow.Span) {
	m.Round, m.Acked = n.ext.lead.reads.round, n.wasAcknowledged(p, m)
	m.Seq = p.link.sender.Send(n.now, carries, m.Entries.Size())
	n.send(p.id, m)
	p.mustSend, p.link.commitSent, p.link.roundSent = false, m.LeaderCommit, m.Round
}

// transmitSnapshot sends chunks of a snapshot. It sends entries instead, if those that the peer
// lacks are in flight or in the leader's tail.
func (n *Node) transmitSnapshot(p *progress) {
	if n.withholdsFrom(p) {
		return
	}
	needsOne := p.needsSnapshot(n.tailStart())
	if needsOne && n.cfg.SnapshotsOnDisk {
		n.requestLoad(p)
	} else if needsOne {
		p.startSnapshot(n.snapshot())
	}
	if p.link.state == sendingSnapshot {
		n.sendChunks(p)
	} else if !needsOne {
		for first, last := range n.unsent(p) {
			n.transmit(p, n.appendAfter(first-1, n.logAfter(first-1).slice(first, last)))
		}
	}
}

// snapshot returns the latest snapshot.
func (n *Node) snapshot() *Snapshot {
	return &Snapshot{
		Index: n.log.snapshotIndex, Term: n.log.snapshotTerm, Data: n.log.snapshot,
		Members: n.ext.members.configs.encodedAt(n.log.snapshotIndex),
	}
}

// needsSnapshot reports whether to start sending the latest snapshot, because the peer needs
// entries up to start, which the leader no longer has. If an older snapshot is being sent, the
// latest one takes its place only while the older one's first chunk is unsent or lost.
func (p *progress) needsSnapshot(start int) bool {
	switch p.link.state {
	case probing:
		return p.nextIndex <= start
	case replicating:
		return p.link.sender.First().Index <= start
	}
	return p.link.snapshot.Index < start && p.link.sender.First() == flow.Position{}
}

func (p *progress) startSnapshot(s *Snapshot) {
	p.nextIndex = p.matchIndex + 1 // there is nothing to guess any more
	p.link.state, p.link.snapshot = sendingSnapshot, s
	p.link.sender.StartSnapshot(s.Index, p.matchIndex)
}

// sendChunks sends as much of the snapshot as the link has room for. A chunk serves as heartbeat,
// but does not carry the round that reads wait for.
func (n *Node) sendChunks(p *progress) {
	for l := &p.link; ; {
		next, ok := l.sender.Next(n.now, flow.After(0), flow.Pipelined)
		if !ok {
			return
		}
		room := min(l.sender.MessageSize(), n.cfg.SnapshotChunk)
		chunk, carries := next.Cut(l.snapshot.Data, room)
		m := n.installSnapshotArgs(l.snapshot, chunk.Offset, chunk.Data)
		m.Members, m.Seq = l.snapshot.Members, l.sender.Send(n.now, carries, len(chunk.Data))
		n.send(p.id, m)
		p.mustSend = l.roundSent < n.ext.lead.reads.round
	}
}
