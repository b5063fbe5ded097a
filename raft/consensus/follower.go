package consensus

import "fmt"

// handleAppendEntries is Figure 2's AppendEntries RPC, with the receiver's steps 1 to 5. For
// the request of a correct leader, nobodyElseLeads and malformed are false, and plausible is true.
func (n *Node) handleAppendEntries(from int, m *AppendEntriesArgs) *AppendEntriesReply {
	// 1. Reply false if term < currentTerm (§5.1). This reply does not echo Seq and Round: the
	// sender may lead currentTerm by now, and would take them for numbers of its new term.
	if m.Term < n.currentTerm || n.nobodyElseLeads(m.Term) || m.malformed() {
		return &AppendEntriesReply{Term: n.currentTerm, PrevLogIndex: m.PrevLogIndex}
	}
	n.heardFromLeader(m.Term, from)
	reply := &AppendEntriesReply{Term: n.currentTerm, Round: m.Round, Seq: m.Seq}
	prevLogIndex, prevLogTerm, entries := n.afterSnapshot(m)

	// 2. Reply false if the log has no entry of prevLogTerm at prevLogIndex (§5.3).
	if n.log.term(prevLogIndex) != prevLogTerm {
		reply.PrevLogIndex = m.PrevLogIndex
		reply.ConflictIndex, reply.ConflictTerm = n.conflictAt(prevLogIndex)
		n.checkLostEntry(m)
	} else if n.plausible(prevLogIndex, entries) {
		// 3. If an existing entry conflicts with a new one, delete it and all that follow (§5.3).
		// Nothing else is deleted: a delayed append must not remove what a later one has added.
		known := n.log.countKnown(prevLogIndex, entries)
		index, missing := prevLogIndex+known+1, entries.after(known)
		if missing.Count > 0 && index <= n.log.lastIndex() {
			n.truncateLog(index)
		}

		// 4. Append the entries that are not in the log yet.
		n.appendLog(missing)
		n.matched = max(n.matched, prevLogIndex+entries.Count)
		reply.Success = true
	}

	// 5. If leaderCommit > commitIndex, commit up to min(leaderCommit, index of last new entry).
	// Appends may arrive out of order, so use the highest values that this leader has sent so far.
	// That is safe even after a rejection: up to n.matched, the log is known to be the leader's.
	n.leaderCommit = max(n.leaderCommit, m.LeaderCommit)
	if n.leaderCommit > n.commitIndex {
		n.commitTo(min(n.leaderCommit, n.matched))
	}
	reply.Match = n.matched
	return reply
}

// heardFromLeader records a message from the leader of a current or later term.
func (n *Node) heardFromLeader(term, leader int) {
	n.becomeFollower(term, leader)
	n.endTransfer(leader)
	n.heardAt = n.now
	n.removalNotice = indexedConfig{}
	n.resetElectionTimer()
}

// forgetLeader drops a follower's state about the leader of the previous term: how far the logs
// match, and the parts of entries and snapshots that this leader has sent.
func (n *Node) forgetLeader() {
	n.matched, n.leaderCommit = 0, 0
	n.receiver.Reset()
	n.incoming = nil
}

// afterSnapshot returns the arguments of m without the entries that the snapshot covers. Those are
// committed, so they match (§7).
func (n *Node) afterSnapshot(m *AppendEntriesArgs) (prevLogIndex, prevLogTerm int, _ Entries) {
	entries := n.wholeEntries(m) // m.Entries, unless m has only a part of a large entry
	if skip := n.log.snapshotIndex - m.PrevLogIndex; skip > 0 {
		return n.log.snapshotIndex, n.log.snapshotTerm, entries.after(skip)
	}
	return m.PrevLogIndex, m.PrevLogTerm, entries
}

// conflictAt returns where the term of the entry at prevLogIndex begins, so that the leader can
// skip all of it (§5.3, last paragraphs). If there is no entry, it returns the first free index.
func (n *Node) conflictAt(prevLogIndex int) (index, term int) {
	if prevLogIndex > n.log.lastIndex() {
		return n.log.lastIndex() + 1, 0
	}
	return n.log.firstOf(prevLogIndex), n.log.term(prevLogIndex)
}

// checkLostEntry stops this server if the leader says that the server has acknowledged the entry
// that it lacks. Receiving the entry again would not make the server safe, because a disk that has
// lost an entry may have lost a vote, too.
func (n *Node) checkLostEntry(m *AppendEntriesArgs) {
	if m.Acked {
		n.out.Err = fmt.Errorf("entry %d was acknowledged to server %d, but is not in the log",
			m.PrevLogIndex, m.LeaderID)
	}
}

// The paper trusts all messages. The rest of this file recognizes those that no leader would send.

// nobodyElseLeads reports whether no other server can be the leader of term.
func (n *Node) nobodyElseLeads(term int) bool { return term < 1 || n.leadsIn(term) }

func (m *AppendEntriesArgs) malformed() bool {
	return m.PrevLogIndex < 0 || m.PrevLogTerm < 0 || !m.Entries.wellFormed() ||
		m.isPart() && m.Entries.Count != 1
}

// plausible reports whether a leader can have these entries after prevLogIndex: their terms are in
// order, and they contradict nothing that is committed.
func (n *Node) plausible(prevLogIndex int, entries Entries) bool {
	term := max(n.log.term(prevLogIndex), 1)
	for i, e := range entries.All() {
		index := prevLogIndex + 1 + i
		if e.Term < term || e.Term > n.currentTerm ||
			index <= n.commitIndex && n.log.term(index) != e.Term {
			return false
		}
		term = e.Term
	}
	return true
}
