package consensus

import "time"

// followerState is what a follower knows of the leader of currentTerm.
type followerState struct {
	heardAt      time.Duration // when it last heard from a leader, of any term
	matched      int           // its log matches the leader's up to here
	leaderCommit int           // the highest commit index that the leader has sent
}

// handleAppendEntries is Figure 2's AppendEntries RPC, with the receiver's steps 1 to 5.
func (n *Node) handleAppendEntries(from int, m *AppendEntriesArgs) *AppendEntriesReply {
	// 1. Reply false if term < currentTerm (§5.1).
	if m.Term < n.currentTerm {
		return &AppendEntriesReply{Term: n.currentTerm, PrevLogIndex: m.PrevLogIndex}
	}
	n.heardFromLeader(m.Term, from)
	f := &n.follower
	reply := &AppendEntriesReply{Term: n.currentTerm}
	prevLogIndex, prevLogTerm, entries := n.skipCompacted(m)

	// 2. Reply false if the log has no entry of prevLogTerm at prevLogIndex (§5.3).
	if n.log.term(prevLogIndex) != prevLogTerm {
		reply.PrevLogIndex = m.PrevLogIndex
		reply.ConflictIndex, reply.ConflictTerm = n.conflictAt(prevLogIndex)
	} else {
		// 3. If an existing entry conflicts with a new one, delete it and all that follow (§5.3).
		// Nothing else is deleted: a delayed append must not remove what a later one has added.
		// 4. Append the entries that are not in the log yet.
		known := n.log.countKnown(prevLogIndex, entries)
		if known < entries.Count {
			n.log.replaceFrom(prevLogIndex+known+1, entries.after(known))
		}
		f.matched = max(f.matched, prevLogIndex+entries.Count)
		reply.Success = true
	}

	// 5. If leaderCommit > commitIndex, commit up to min(leaderCommit, index of last new entry).
	// Appends may arrive out of order, so use the highest values that this leader has sent so far.
	// That is safe even after a rejection: up to f.matched, the log is known to be the leader's.
	f.leaderCommit = max(f.leaderCommit, m.LeaderCommit)
	if f.leaderCommit > n.commitIndex {
		n.commitTo(min(f.leaderCommit, f.matched))
	}
	reply.Match = f.matched
	return reply
}

// heardFromLeader records a message from the leader of the current or a later term. A candidate
// that gets one has lost the election (§5.2).
func (n *Node) heardFromLeader(term, leader int) {
	n.observeTerm(term)
	n.becomeFollower(leader)
	n.follower.heardAt = n.now
	n.resetElectionTimer()
}

// skipCompacted returns the arguments of m without the entries that the snapshot covers. Those are
// committed, so they match (§7).
func (n *Node) skipCompacted(m *AppendEntriesArgs) (prevLogIndex, prevLogTerm int, _ Entries) {
	if skip := n.log.snapshotIndex - m.PrevLogIndex; skip > 0 {
		return n.log.snapshotIndex, n.log.snapshotTerm, m.Entries.after(skip)
	}
	return m.PrevLogIndex, m.PrevLogTerm, m.Entries
}

// conflictAt returns where the term of the entry at prevLogIndex begins, so that the leader can
// skip all of it (§5.3, last paragraphs). If there is no entry, it returns the first free index.
func (n *Node) conflictAt(prevLogIndex int) (index, term int) {
	if prevLogIndex > n.log.lastIndex() {
		return n.log.lastIndex() + 1, 0
	}
	return n.log.firstOf(prevLogIndex), n.log.term(prevLogIndex)
}
