package invariant

import (
	"6.824/labrpc/labtest/contract"
	"6.824/raft"
	"6.824/raft/internal/property"
)

// restore adopts the log that a server has after a start and checks that nothing is missing that
// was on disk (Figure 2, "persistent state", updated before responding to RPCs).
//
// A crash may have hit a write, which then may or may not have taken effect. In that case only
// committed entries must be there.
func (m *Monitor) restore(s *server, t raft.Transition) {
	if t.Log == nil || t.From != t.SnapshotIndex+1 {
		m.fail(property.ReportsFitTogether,
			"The first report of %s since it was started must have its whole log, from index %d.",
			s.name, t.SnapshotIndex+1)
		return
	}
	if !m.checkSnapshot(s, t) {
		return
	}
	before := s.log
	s.log = m.prefix(t.SnapshotIndex)
	m.extend(s, t.Log, false)

	if s.ever && t.SnapshotIndex < s.last.SnapshotIndex {
		m.fail(property.WhatIsOnDiskSurvives,
			"%s had a snapshot up to index %d and has one up to %d after a restart.",
			s.name, s.last.SnapshotIndex, t.SnapshotIndex)
	}
	last := len(before) - 1 - s.last.Unwritten
	if s.writing {
		last = min(last, len(m.committed)-1)
		for last > 0 && before[last].chain != m.committed[last].chain {
			last--
		}
	}
	if last < len(s.log) && s.log[last].chain == before[last].chain {
		return
	}
	lost := 1
	for lost < min(last, len(s.log)) && s.log[lost].chain == before[lost].chain {
		lost++
	}
	m.fail(property.WhatIsOnDiskSurvives,
		"%s had an entry at index %d that others may rely on, but after a restart it is gone or "+
			"different (the log ended at index %d and ends at %d now). Entries must be on disk "+
			"before they are acknowledged.", s.name, lost, len(before)-1, len(s.log)-1)
}

// checkTermAndVote checks that terms never fall and that votes are never changed, even over
// crashes.
func (m *Monitor) checkTermAndVote(s *server, t raft.Transition) {
	if !s.ever {
		return
	}
	if t.Term < s.last.Term {
		m.fail(property.TermsNeverFall,
			"%s was in term %d and is in term %d now.", s.name, s.last.Term, t.Term)
	}
	if t.Term == s.last.Term && s.last.VotedFor != -1 && t.VotedFor != s.last.VotedFor {
		m.failWith(property.OneVotePerTerm, m.describeChangedVote(s, t))
	}
}

// describeChangedVote describes a vote that differs from the server's earlier vote in that term.
func (m *Monitor) describeChangedVote(s *server, t raft.Transition) contract.Message {
	first := m.nameOf(s.last.VotedFor)
	restarted := !s.reports
	if t.VotedFor != -1 {
		return property.VotedTwice(s.name, first, m.nameOf(t.VotedFor), t.Term, restarted)
	}
	what := contract.Say("%s voted for %s in term %d, and has forgotten that vote in the same "+
		"term.", s.name, first, t.Term)
	if restarted {
		return property.AcrossRestart(what)
	}
	return what
}

// checkMonotonic checks what must never decrease while a server is up.
func (m *Monitor) checkMonotonic(s *server, t raft.Transition) {
	fail := func(what contract.Message, before, now int) {
		m.fail(property.CommitIndicesNeverGoBack,
			"The %s of %s was %d and is %d now.", what, s.name, before, now)
	}
	if t.CommitIndex < s.last.CommitIndex {
		fail(contract.Term("commit index"), s.last.CommitIndex, t.CommitIndex)
	}
	if t.Applied < s.last.Applied {
		fail(contract.Term("last applied index"), s.last.Applied, t.Applied)
	}
	if t.SnapshotIndex < s.last.SnapshotIndex {
		fail(contract.Term("snapshot's index"), s.last.SnapshotIndex, t.SnapshotIndex)
	}
}
