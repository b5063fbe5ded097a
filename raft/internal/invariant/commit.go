package invariant

import (
	"6.824/labrpc/labtest/contract"
	"6.824/raft"
	"6.824/raft/internal/property"
)

// A commitment is a committed entry.
type commitment struct {
	entry
	by int // the term of the leader that committed it
}

// checkCommit checks a server's new commit index. A leader commits an entry of its own term once a
// majority has it on disk (§5.3, §5.4.2, Figure 8). All other servers commit what a leader has
// committed.
func (m *Monitor) checkCommit(s *server, t raft.Transition) {
	n := t.CommitIndex
	if (s.reports && n <= s.last.CommitIndex) || n >= len(s.log) {
		return
	}
	known := len(m.committed) - 1
	if i := min(n, known); s.log[i].chain != m.committed[i].chain {
		m.fail(property.CommittedEntriesAgree,
			"%s has commit index %d, but at or below index %d its entries differ from those that "+
				"a leader of term %d has committed. A follower may commit only up to the last "+
				"entry that the leader's message has shown to match.",
			s.name, n, i, m.committed[i].by)
		return
	}
	// A new leader may have learned its commit index as a follower, without counting replicas.
	countedReplicas := leads(t) && (n > known || s.wasLeaderOf(t.Term))
	if countedReplicas && s.log[n].term != t.Term {
		m.failWith(property.CommitByOwnTerm, property.CommittedEarlierTerm(s.name, t.Term, n))
	}
	if n > known {
		m.checkFirstCommit(s, t)
	}
}

// checkFirstCommit checks and records a commit index that no server has reached before.
func (m *Monitor) checkFirstCommit(s *server, t raft.Transition) {
	n := t.CommitIndex
	known := len(m.committed) - 1
	if !leads(t) && !s.wasLeader() {
		// a leader may commit and be deposed in one batch
		m.fail(property.FollowersCommitAfterLeader,
			"%s (%s) has commit index %d, but no leader has committed beyond %d.",
			s.name, contract.Term(t.Role.String()), n, known)
	}
	holds := func(o *server) bool {
		unwritten := o.last.Unwritten
		if o == s {
			unwritten = t.Unwritten
		}
		return n < len(o.log)-unwritten && o.log[n].chain == s.log[n].chain
	}
	if !m.majority(s, holds) {
		m.failWith(property.MajorityHasWhatIsCommitted,
			property.CommittedWithoutMajority(s.name, t.Term, n, m.count(s, holds)))
	}
	by := t.Term
	if !leads(t) {
		by = s.last.Term
	}
	for i := known + 1; i <= n; i++ {
		m.committed = append(m.committed, commitment{s.log[i], by})
	}
	for _, other := range m.servers {
		if other.wasLeader() && other.last.Term > t.Term {
			m.checkCompleteness(other, other.last.Term)
		}
	}
}

// checkCompleteness checks Leader Completeness: if an entry is committed in a given term, then it
// will be present in the logs of the leaders for all higher-numbered terms (Figure 3, §5.4).
func (m *Monitor) checkCompleteness(s *server, term int) {
	i := len(m.committed) - 1
	for i > 0 && m.committed[i].by >= term {
		i--
	}
	if i < len(s.log) && s.log[i].chain == m.committed[i].chain {
		return
	}
	first := 1
	for first < min(i, len(s.log)) && s.log[first].chain == m.committed[first].chain {
		first++
	}
	missing := m.committed[first]
	m.failWith(property.LeaderCompleteness,
		property.LeaderLacksEntry(s.name, term, property.Entry(first, missing.term), missing.by))
}
