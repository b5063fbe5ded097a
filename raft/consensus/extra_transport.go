package consensus

import (
	"bytes"

	"6.824/raft/consensus/internal/flow"
)

// This file connects Raft's messages to package flow. None of it is in the papers.

func (c *Config) flow() flow.Config {
	return flow.Config{
		Heartbeat: c.Heartbeat, ElectionTimeout: c.ElectionTimeout,
		MaxInflight: c.MaxInflight, MaxInflightBytes: c.MaxInflightBytes,
		MaxTransferBytes: c.MaxTransferBytes, SnapshotRate: c.SnapshotRate,
		MaxSnapshotBytes: c.MaxSnapshotBytes,
	}
}

// The leader's side.

// sendPartIfLarge sends up to room bytes of the first entry of next, unless it can be sent whole.
func (n *Node) sendPartIfLarge(p *progress, next flow.Span, room int) (sent bool) {
	index := next.From.Index
	first := n.log.entry(index)
	if next.From.Offset == 0 && len(first.Data) <= room && index < next.To.Index {
		return false
	}
	part, carries := next.Cut(first.Data, room)
	first.Data = part.Data
	m := n.appendEntriesArgs(index-1, EntriesOf(first))
	m.Offset, m.More = part.Offset, !part.Last
	n.sendAppend(p, m, carries)
	return true
}

// chunkDelivered tells the sender what has become of the chunk of a request.
func (p *progress) chunkDelivered(request flow.Request, m *InstallSnapshotReply) {
	if p.state == sendingSnapshot && m.LastIncludedIndex == p.snapshot.Index {
		p.sender.Delivered(request, m.Held, flow.Position{Offset: m.Offset})
	}
}

// The follower's side.

// isPart reports whether m carries part of an entry.
func (m *AppendEntriesArgs) isPart() bool { return m.Offset != 0 || m.More }

// wholeEntries returns the entries of m. If m has only a part of an entry that the log lacks, it
// returns none: m then acts as a heartbeat, and reorder appends the entry once it has all parts.
func (n *Node) wholeEntries(m *AppendEntriesArgs) Entries {
	if m.isPart() && n.log.term(m.PrevLogIndex+1) != m.Entries.First().Term {
		return Entries{}
	}
	return m.Entries
}

// reorder holds the entries of m if they could not be appended, and delivers the held appends that
// fit now. It brings the reply to m up to date.
func (n *Node) reorder(from int, m *AppendEntriesArgs, reply *AppendEntriesReply) {
	if m.Term != n.currentTerm || n.leader != from || m.malformed() {
		return
	}
	appended := reply.Success && (!m.isPart() || reply.Match > m.PrevLogIndex)
	if !appended && m.Entries.Count > 0 {
		reply.Held = n.hold(m)
	}
	for next := n.nextHeld(); next != nil; next = n.nextHeld() {
		if r := n.handleAppendEntries(from, next); r.Success {
			r.Seq, r.Round = m.Seq, m.Round
			*reply = *r
		}
	}
	reply.Offset = n.receiver.Offset(n.matched)
}

// hold keeps m until it fits the log, and reports whether there was room.
func (n *Node) hold(m *AppendEntriesArgs) bool {
	last := m.Entries.after(m.Entries.Count - 1).First()
	a := flow.Append{
		PrevLogIndex: m.PrevLogIndex, PrevLogTerm: m.PrevLogTerm,
		LastIndex: m.last(), LastTerm: last.Term, Size: m.Entries.Size(),
	}
	if m.isPart() {
		a.Part = &flow.Fragment{Offset: m.Offset, Data: last.Data, Last: !m.More}
	}
	held := *m
	return n.receiver.Hold(n.now, &held, a, n.matched)
}

// nextHeld returns a held append with whole entries that continues the log, or nil.
func (n *Node) nextHeld() *AppendEntriesArgs {
	m, parts, ok := n.receiver.Next(&n.log, n.matched)
	if ok && m.isPart() {
		m.Entries, m.Offset, m.More = joinParts(m.Entries.First(), parts), 0, false
	}
	return m
}

// joinParts returns the entry e, with these parts in place of its data.
func joinParts(e Entry, parts [][]byte) Entries {
	size := 0
	for _, part := range parts {
		size += len(part)
	}
	head := e.appendHead(nil, size)
	return Entries{1, bytes.Join(append([][]byte{head}, parts...), nil)}
}

// reassemble holds a chunk, and returns the snapshot if that completes it.
func (n *Node) reassemble(m *InstallSnapshotArgs, reply *InstallSnapshotReply) ([]byte, bool) {
	chunk := flow.Fragment{Offset: m.Offset, Data: m.Data, Last: m.Done}
	held, missing := n.receiver.HoldChunk(n.now, m.LastIncludedIndex, m.LastIncludedTerm, chunk)
	data, done := n.receiver.TakeSnapshot()
	reply.Held = held
	if !done {
		reply.Offset = missing
	}
	return data, done
}
