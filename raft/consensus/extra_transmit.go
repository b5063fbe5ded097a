package consensus

import "6.824/raft/consensus/internal/flow"

// The rules say what a peer lacks, and this file turns that into requests. The peer's sender knows
// what is in flight already, what is lost, and for how much the link has room.

// transmitEntries sends entries from nextIndex up to last.
func (n *Node) transmitEntries(p *progress, last int) {
	if n.withholdsFrom(p) || p.link.full {
		return
	}
	mode := flow.Pipelined
	if p.link.state == probing {
		mode = flow.OneAtATime
	}
	for {
		next, ok := p.link.sender.Next(n.now, flow.After(last), mode)
		if !ok {
			return
		}
		m, carries := n.nextAppend(next, min(p.link.sender.MessageSize(), n.cfg.MaxBatchBytes))
		n.sendAppend(p, m, carries)
	}
}

// nextAppend returns a request with about room bytes from the beginning of next, and the part of
// the log that it carries: whole entries, or a part of one.
func (n *Node) nextAppend(next flow.Span, room int) (*AppendEntriesArgs, flow.Span) {
	index := next.From.Index
	source := n.logAfter(index - 1)
	m := n.appendEntriesArgs(index-1, Entries{})
	m.PrevLogTerm = source.term(index - 1)
	first := source.entry(index)
	if next.From.Offset == 0 && len(first.Data) <= room && index < next.To.Index {
		m.Entries = source.batch(index, min(next.To.Index-1, source.lastIndex()), room)
		return m, flow.Span{From: next.From, To: flow.After(m.last())}
	}
	part, carries := next.Cut(first.Data, room)
	first.Data = part.Data
	m.Entries, m.Offset, m.More = EntriesOf(first), part.Offset, !part.Last
	return m, carries
}

// transmitHeartbeat sends a request without entries.
func (n *Node) transmitHeartbeat(p *progress, m *AppendEntriesArgs) {
	if !n.withholdsFrom(p) {
		n.sendAppend(p, m, flow.Span{})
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
		n.transmitEntries(p, n.log.lastIndex())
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
		chunk, carries := next.Cut(l.snapshot.Data, min(l.sender.MessageSize(), n.cfg.SnapshotChunk))
		m := n.installSnapshotArgs(l.snapshot, chunk.Offset, chunk.Data)
		m.Members, m.Seq = l.snapshot.Members, l.sender.Send(n.now, carries, len(chunk.Data))
		n.send(p.id, m)
		p.mustSend = l.roundSent < n.ext.lead.reads.round
	}
}
