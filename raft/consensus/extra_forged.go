package consensus

import "math"

// The paper trusts all messages. This file recognizes those that no correct server sends, so that
// the rules never see them.

// maxIndex is larger than any real index, and small enough that sums of indices don't overflow.
const maxIndex = math.MaxInt / 4

// nobodyElseLeads reports whether no other server can be the leader of term.
func (n *Node) nobodyElseLeads(term int) bool { return term < 1 || n.leadsIn(term) }

func (n *Node) forgedAppend(m *AppendEntriesArgs) bool {
	return n.nobodyElseLeads(m.Term) || m.PrevLogIndex < 0 || m.PrevLogIndex > maxIndex ||
		m.PrevLogTerm < 0 || m.isPart() && m.Entries.Count != 1 || !n.plausible(m)
}

// plausible reports whether a leader can have the entries of m: they are well-formed, their terms
// are in order, and they contradict nothing that is committed, or that this leader has sent before.
func (n *Node) plausible(m *AppendEntriesArgs) bool {
	settled := 0 // a deposed leader may contradict anything
	if m.Term == n.currentTerm {
		settled = max(n.commitIndex, n.follower.matched)
	} else if m.Term > n.currentTerm {
		settled = n.commitIndex
	}
	index, term := m.PrevLogIndex, max(m.PrevLogTerm, 1)
	for b := m.Entries.Encoded; len(b) > 0; {
		h := headOf(b)
		index++
		isSettled := n.log.snapshotIndex <= index && index <= settled
		if h.term < term || h.term > m.Term || isSettled && n.log.term(index) != h.term {
			return false
		}
		term, b = h.term, b[h.end:]
	}
	return index == m.last()
}

func (n *Node) forgedSnapshot(m *InstallSnapshotArgs) bool {
	return n.nobodyElseLeads(m.Term) || m.LastIncludedIndex > maxIndex ||
		m.LastIncludedTerm < 1 || m.LastIncludedTerm > m.Term
}

// forgedReply reports whether a peer claims to match more than there is.
func (n *Node) forgedReply(m *AppendEntriesReply) bool {
	return n.leadsIn(m.Term) && m.Match > n.log.lastIndex()
}

// forgedInstallation reports whether a peer claims to have a snapshot that this node can't have
// sent.
func (n *Node) forgedInstallation(m *InstallSnapshotReply) bool {
	return n.leadsIn(m.Term) && m.Installed && m.LastIncludedIndex > n.commitIndex
}
