package consensus

import (
	"slices"
	"time"
)

// reorderBuffer holds appends of the current leader that can't be appended yet: their predecessor
// is still in flight, or they carry only part of an entry. Buffering a message is equivalent to
// delaying it, so this has no effect on safety. A leader does not retransmit what is held.
type reorderBuffer struct {
	list  []*heldAppend // by PrevLogIndex
	bytes int
}

type heldAppend struct {
	*AppendEntriesArgs
	heldAt  time.Duration
	bytes   int
	partial bool       // Entries has one entry, whose data is incomplete
	parts   reassembly // of that data
}

// last returns the index of the last entry.
func (m *AppendEntriesArgs) last() int { return m.PrevLogIndex + len(m.Entries) }

// isPart reports whether m carries part of an entry.
func (m *AppendEntriesArgs) isPart() bool { return m.Offset != 0 || m.More }

// hold buffers an append, or the part of an entry that it carries, and reports whether the buffer
// has it now. matched is the last index at which the log matches the leader's.
//
// A part of the next entry is always accepted, since it will take that space in the log anyway, up
// to MaxTransferBytes for the whole. Everything else shares MaxInflightBytes.
func (b *reorderBuffer) hold(now time.Duration, m *AppendEntriesArgs, matched int,
	cfg *Config) bool {
	same, covered := b.find(m)
	if covered {
		return true
	}
	next := m.isPart() && m.PrevLogIndex == matched
	if next && m.Offset > cfg.MaxTransferBytes-len(m.Entries[0].Data) ||
		!next && !b.makeRoom(now, sizeOf(m.Entries), matched, cfg) {
		return false
	}
	if same == nil {
		whole := *m
		whole.Entries, whole.Offset, whole.More = slices.Clone(m.Entries), 0, false
		same = &heldAppend{AppendEntriesArgs: &whole, heldAt: now, partial: m.isPart()}
		b.list = slices.Insert(b.list, b.search(m.PrevLogIndex), same)
	}
	held, size := true, sizeOf(m.Entries)
	if same.partial {
		held = same.parts.add(m.Offset, m.Entries[0].Data, !m.More, cfg.MaxInflightBytes)
		if size = entryOverhead + same.parts.bytes; same.parts.complete() {
			same.partial = false
			same.Entries[0].Data = same.parts.data()
			same.parts = reassembly{}
		}
	}
	b.bytes += size - same.bytes
	same.bytes = size
	return held
}

// search returns the position in the list of the first append with PrevLogIndex prev or more.
func (b *reorderBuffer) search(prev int) int {
	i, _ := slices.BinarySearchFunc(b.list, prev, func(a *heldAppend, prev int) int {
		return a.PrevLogIndex - prev
	})
	return i
}

// find returns the held parts of the same entry as m, if there are any, and whether the buffer
// covers m already. Parts of another entry at that index are dropped: the leader has contradicted
// itself, and its latest word counts.
func (b *reorderBuffer) find(m *AppendEntriesArgs) (same *heldAppend, covered bool) {
	for i := b.search(m.PrevLogIndex); i < len(b.list) &&
		b.list[i].PrevLogIndex == m.PrevLogIndex; i++ {
		switch a := b.list[i]; {
		case !a.partial && a.last() >= m.last():
			return nil, true
		case !a.partial || !m.isPart():
		case a.Entries[0].Term == m.Entries[0].Term:
			return a, false
		default:
			b.remove(i)
			i--
		}
	}
	return nil, false
}

func (b *reorderBuffer) remove(i int) {
	b.bytes -= b.list[i].bytes
	b.list = slices.Delete(b.list, i, i+1)
}

// makeRoom reports whether size more bytes fit, besides the parts of the next entry. Appends that
// have waited for longer than an election timeout make room if necessary: a correct leader would
// have sent their predecessor by now.
func (b *reorderBuffer) makeRoom(now time.Duration, size, matched int, cfg *Config) bool {
	fits := func() bool {
		bytes := b.bytes + size
		if next := b.partial(matched); next != nil {
			bytes -= next.bytes
		}
		return bytes <= cfg.MaxInflightBytes
	}
	if fits() {
		return true
	}
	for i := len(b.list) - 1; i >= 0; i-- {
		if a := b.list[i]; a.PrevLogIndex != matched && now > a.heldAt+cfg.ElectionTimeout {
			b.remove(i)
		}
	}
	return fits()
}

// partial returns the held parts of the entry after index, or nil.
func (b *reorderBuffer) partial(index int) *heldAppend {
	for i := b.search(index); i < len(b.list) && b.list[i].PrevLogIndex == index; i++ {
		if b.list[i].partial {
			return b.list[i]
		}
	}
	return nil
}

// next removes and returns an append that continues the log, or nil if there is none. It drops
// those that the log already covers, and those that contradict it. matched is as in hold.
func (b *reorderBuffer) next(l *log, matched int) *AppendEntriesArgs {
	for len(b.list) > 0 {
		a := b.list[0]
		covered := a.last() <= l.snapshotIndex ||
			l.term(a.last()) == a.Entries[len(a.Entries)-1].Term
		fits := a.PrevLogIndex <= l.snapshotIndex || l.term(a.PrevLogIndex) == a.PrevLogTerm
		waits := !fits && a.PrevLogIndex > matched ||
			fits && a.partial && a.PrevLogIndex >= matched
		if !covered && waits {
			return nil
		}
		b.remove(0)
		if !covered && fits && !a.partial {
			return a.AppendEntriesArgs
		}
	}
	return nil
}

// receiveAppend handles an append that may carry part of an entry, or arrive out of order.
func (n *Node) receiveAppend(from int, m *AppendEntriesArgs) *AppendEntriesReply {
	whole := m
	if m.isPart() { // on its own it is no more than a heartbeat
		if len(m.Entries) != 1 {
			return &AppendEntriesReply{Term: n.hard.Term, PrevLogIndex: m.PrevLogIndex}
		}
		if n.log.term(m.PrevLogIndex+1) != m.Entries[0].Term { // else the log has the whole entry
			heartbeat := *m
			heartbeat.Entries = nil
			whole = &heartbeat
		}
	}
	reply := n.appendEntries(from, whole)
	reply.Seq = m.Seq
	if m.Term != n.hard.Term || n.leader != from {
		return reply
	}
	appended := reply.Success && (!m.isPart() || reply.Match > m.PrevLogIndex)
	if !appended && len(m.Entries) > 0 {
		reply.Held = n.reorder.hold(n.now, m, n.matched, &n.cfg)
	}
	for {
		next := n.reorder.next(&n.log, n.matched)
		if next == nil {
			break
		}
		if r := n.appendEntries(from, next); r.Success {
			r.Seq, r.Round = m.Seq, m.Round
			reply = r
		}
	}
	// Entries after the match may be another leader's. The leader's commit index is remembered,
	// since a message may announce a commit before the entry itself has arrived.
	n.commitTo(min(n.leaderCommit, n.matched))
	reply.Match = n.matched
	if next := n.reorder.partial(n.matched); next != nil {
		reply.Offset = next.parts.have
	}
	return reply
}

// forgetLeader drops what is known of the log of an earlier term's leader, and what that leader
// has not finished sending.
func (n *Node) forgetLeader() {
	n.matched, n.leaderCommit = 0, 0
	n.incoming, n.reorder = incomingSnapshot{}, reorderBuffer{}
}
