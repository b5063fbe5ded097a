package consensus

import (
	"bytes"

	"6.824/raft/consensus/internal/flow"
)

// inbound holds what the leader of a term has sent, and the rules can't use yet: appends that have
// arrived too early, parts of large entries, and chunks of snapshots.
type inbound struct {
	term     int
	receiver flow.Receiver[*AppendEntriesArgs]
	saving   *Incoming // a whole snapshot that the driver is saving: see extra_ondisk.go
}

func newInbound(cfg *Config) inbound {
	return inbound{receiver: flow.NewReceiver[*AppendEntriesArgs](cfg.flow())}
}

// followTerm drops what the leader of an earlier term has sent.
func (n *Node) followTerm() {
	if in := &n.ext.inbound; in.term != n.currentTerm {
		in.term, in.saving = n.currentTerm, nil
		in.receiver.Reset()
	}
}

// Has implements [flow.Log].
func (l *log) Has(i, term int) bool { return i <= l.snapshotIndex || l.term(i) == term }

// last returns the index of the last entry.
func (m *AppendEntriesArgs) last() int { return m.PrevLogIndex + m.Entries.Count }

// isPart reports whether m carries part of an entry.
func (m *AppendEntriesArgs) isPart() bool { return m.Offset != 0 || m.More }

// withoutPart returns m, unless that has only a part of an entry that the log lacks. It then
// returns a heartbeat, and reorder appends the entry once it has all parts.
func (n *Node) withoutPart(m *AppendEntriesArgs) *AppendEntriesArgs {
	if !m.isPart() || n.log.term(m.PrevLogIndex+1) == m.Entries.First().Term {
		return m
	}
	heartbeat := *m
	heartbeat.Entries = Entries{}
	return &heartbeat
}

// reorder holds the entries of m if they could not be appended, and delivers the held appends that
// fit now. It brings the reply to m up to date.
func (n *Node) reorder(from int, m *AppendEntriesArgs, reply *AppendEntriesReply) {
	appended := reply.Success && (!m.isPart() || reply.Match > m.PrevLogIndex)
	if !appended && m.Entries.Count > 0 {
		reply.Held = n.hold(m)
	}
	for next := n.nextHeld(); next != nil; next = n.nextHeld() {
		if !n.plausible(next) {
			continue
		}
		if r := n.handleAppendEntries(from, next); r.Success {
			*reply = *r
		}
	}
	reply.Offset = n.ext.inbound.receiver.Offset(n.follower.matched)
}

// hold keeps m until it fits the log, and reports whether there was room.
func (n *Node) hold(m *AppendEntriesArgs) bool {
	var last Entry
	for _, e := range m.Entries.All() {
		last = e
	}
	a := flow.Append{
		PrevLogIndex: m.PrevLogIndex, PrevLogTerm: m.PrevLogTerm,
		LastIndex: m.last(), LastTerm: last.Term, Size: m.Entries.Size(),
	}
	if m.isPart() {
		a.Part = &flow.Fragment{Offset: m.Offset, Data: last.Data, Last: !m.More}
	}
	held := *m
	return n.ext.inbound.receiver.Hold(n.now, &held, a, n.follower.matched)
}

// nextHeld returns a held append with whole entries that continues the log, or nil.
func (n *Node) nextHeld() *AppendEntriesArgs {
	m, parts, ok := n.ext.inbound.receiver.Next(&n.log, n.follower.matched)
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

// storeChunk holds a chunk, and returns the snapshot if that completes it. With SnapshotsOnDisk it
// never does: saved installs the snapshot.
func (n *Node) storeChunk(m *InstallSnapshotArgs, reply *InstallSnapshotReply) ([]byte, bool) {
	n.followTerm()
	chunk := flow.Fragment{Offset: m.Offset, Data: m.Data, Last: m.Done}
	if n.cfg.SnapshotsOnDisk {
		n.spoolChunk(m, chunk, reply)
		return nil, false
	}
	receiver := &n.ext.inbound.receiver
	held, missing := receiver.HoldChunk(n.now, m.LastIncludedIndex, m.LastIncludedTerm, chunk)
	data, done := receiver.TakeSnapshot()
	reply.Held = held
	if !done {
		reply.Offset = missing
	}
	return data, done
}
