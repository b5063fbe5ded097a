package rules

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/internal/property"
	"6.824/raft/rafttest/names"
)

// This file checks when a leader commits an entry (Figure 2, Rules for Servers, Leaders). It counts
// the followers that may have the entry, not the replies that have reached the leader, since a
// leader can learn of a follower's progress in more than one way.

// A commitHistory holds what the leaders have shown of their commit indices.
type commitHistory struct {
	highestCommit   int   // the highest commit index that a leader has shown
	committed       entry // the last entry that is known to be committed
	committedInTerm int   // the term of the leader that first showed that entry as committed

	// initialCommit is the LeaderCommit that this implementation sends before anything is
	// committed, usually 0 or -1. It is valid once hasInitialCommit is set.
	initialCommit    int
	hasInitialCommit bool
}

// learnInitialCommit takes the run's first LeaderCommit as the initial value.
func (m *Monitor) learnInitialCommit(commit int) {
	if !m.hasInitialCommit {
		m.initialCommit = commit
		m.hasInitialCommit = true
	}
}

// raiseMatchIndex records that a follower may have accepted an AppendEntries.
func (m *Monitor) raiseMatchIndex(c *call, r reply) {
	l := m.leaderships[c.term]
	if l == nil {
		return
	}
	index := c.lastEntry().index
	for _, confirmed := range r.matchIndices {
		// The reply may also confirm later entries, which have arrived out of order.
		index = max(index, min(confirmed, c.to.received.index))
	}
	if match, ok := l.matchIndex[c.to]; !ok || index > match {
		l.matchIndex[c.to] = index
	}
}

// checkSentCommitIndex checks the LeaderCommit of a request.
func (m *Monitor) checkSentCommitIndex(l *leadership, commit int) {
	m.learnInitialCommit(commit)
	// Some implementations count LeaderCommit from 1, but PrevLogIndex from 0.
	offset := max(0, m.initialCommit-m.origin)
	m.checkCommit(l, commit-offset, trace.KindSent)
}

// checkAppliedIndex checks the index of a command that a server has applied, if the server leads.
// That shows what a leader has committed even if it crashes before its next request. No-ops may
// make the index in the log higher than the service's, but never lower.
func (m *Monitor) checkAppliedIndex(s *server, index int) {
	if m.unreadable[inputEntries] || m.unreadable[inputCommitIndices] {
		return
	}
	l := m.leaderships[s.promisedTerm]
	if l == nil || l.leader != s || s.leaderTerm > l.term {
		return
	}

	earlier := m.pending
	m.checkCommit(l, m.origin+index, trace.KindReport)
	if m.pending != earlier {
		// A leader may apply an entry first and set commitIndex afterwards. The report must not
		// blame a write to commitIndex from before this leadership.
		m.pending.since = l.firstRequestAt
	}
}

// checkCommit checks that a leader was entitled to commit an index, and records the commit.
// eventKind is the kind of the event that has revealed the commit.
func (m *Monitor) checkCommit(l *leadership, index int, eventKind string) {
	if !m.hasOrigin || index <= m.highestCommit {
		return
	}
	m.highestCommit = index

	copies := m.countCopies(l, index)
	if copies != len(m.servers) && !m.anyLeaderMayCommit(index) {
		v := violation{eventKind: eventKind}
		if copies < m.majority() {
			v.check = property.MajorityHasWhatIsCommitted
			v.fact = contract.FactCommittedByMinority
			v.what = property.CommittedWithoutMajority(l.leader.name, l.term, index,
				property.ServerCount(copies, len(m.servers)))
		} else {
			v.check = property.CommitByOwnTerm
			v.fact = contract.FactOldTermCommitted
			v.what = property.CommittedEarlierTerm(l.leader.name, l.term, index)
		}
		m.violate(l.leader, v)
	}

	term, known := m.tree.termAt(l.lastSent, index)
	if !known {
		return
	}
	m.committed = entry{index: index, term: term}
	m.committedInTerm = l.term

	countedOwnCopy := term == l.term && copies == m.majority()
	if countedOwnCopy {
		m.promiseEntries(l.leader, l.term, m.committed, eventKind)
	}
}

// followerMatches returns the last index of the leader's log that each follower may have, in
// descending order. A request that a follower is still handling counts as accepted.
func (m *Monitor) followerMatches(l *leadership) []int {
	var matches []int
	for _, s := range m.servers {
		match, hasMatch := l.matchIndex[s]
		for _, c := range m.openCalls {
			if c.kind != names.AppendRPC || c.to != s || c.term != l.term {
				continue
			}
			if !hasMatch || c.lastEntry().index > match {
				match = c.lastEntry().index
				hasMatch = true
			}
		}
		if hasMatch && s != l.leader {
			matches = append(matches, match)
		}
	}
	slices.Sort(matches)
	slices.Reverse(matches)
	return matches
}

// countCopies returns how many servers may have a leader's log up to an index, the leader included.
func (m *Monitor) countCopies(l *leadership, index int) int {
	copies := 1
	for _, match := range m.followerMatches(l) {
		if match >= index {
			copies++
		}
	}
	return copies
}

// anyLeaderMayCommit reports whether any leader so far may have been entitled to commit an index.
// An earlier leader counts, since it may reveal its commit index only in a later term.
func (m *Monitor) anyLeaderMayCommit(index int) bool {
	for _, l := range m.leaderships {
		if m.mayCommit(l, index) {
			return true
		}
	}
	return false
}

// mayCommit reports whether a leader may have been entitled to commit an index: either all servers
// have the entry, or a majority has an entry of the leader's term at or after the index (§5.4.2).
func (m *Monitor) mayCommit(l *leadership, index int) bool {
	if l.lastSent.index < index {
		return false
	}
	if m.countCopies(l, index) == len(m.servers) {
		return true
	}
	if l.lastSent.term != l.term {
		return false
	}

	matches := append([]int{l.lastSent.index}, m.followerMatches(l)...)
	if len(matches) < m.majority() {
		return false
	}
	majorityIndex := min(matches[m.majority()-1], l.lastSent.index)
	if majorityIndex < index {
		return false
	}
	term, known := m.tree.termAt(l.lastSent, majorityIndex)
	return !known || term == l.term
}
