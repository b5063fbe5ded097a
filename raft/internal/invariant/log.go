package invariant

import (
	"6.824/raft"
	"6.824/raft/internal/property"
)

// checkAppendOnly checks that a leader never overwrites or deletes entries in its log; it only
// appends new ones (Leader Append-Only: Figure 3, §5.3).
func (m *Monitor) checkAppendOnly(s *server, t raft.Transition) {
	if !s.wasLeader() || t.Term != s.last.Term || t.Log == nil {
		return
	}
	if t.From <= s.last.LastIndex {
		m.fail(property.LeaderAppendOnly,
			"%s, leader of term %d, had entries up to index %d and has rewritten its log from "+
				"index %d on. A leader may have sent any entry in its log, and others rely on it.",
			s.name, t.Term, s.last.LastIndex, t.From)
	}
}

// follow updates the monitor's copy of a server's log.
func (m *Monitor) follow(s *server, t raft.Transition) {
	if !s.reports {
		m.restore(s, t)
		return
	}
	if t.SnapshotIndex > s.last.SnapshotIndex {
		m.compact(s, t)
	}
	if t.Log == nil {
		return
	}
	if t.From > len(s.log) {
		m.fail(property.ReportsFitTogether,
			"%s reports that its log continues at index %d, but it ended at index %d.",
			s.name, t.From, len(s.log)-1)
		return
	}
	s.log = s.log[:t.From]
	m.extend(s, t.Log, true)
}

// extend appends to the monitor's copy of a log.
func (m *Monitor) extend(s *server, ids []raft.EntryID, live bool) {
	for _, id := range ids {
		prev := s.log[len(s.log)-1]
		e := entry{id.Term, link(prev.chain, id.Term, id.Sum)}
		s.log = append(s.log, e)
		m.checkMatching(s, len(s.log)-1, e, live)
	}
}

// checkMatching checks Log Matching: if two logs contain an entry with the same index and term,
// then the logs are identical in all entries up through the given index (Figure 3, §5.3). It
// checks more: that this holds for all logs that ever existed, since a term has one leader, which
// creates one entry per index behind a fixed prefix.
//
// It also checks that entries are created by the leader of their term, if live, that is, unless s
// has only been restarted.
func (m *Monitor) checkMatching(s *server, index int, e entry, live bool) {
	at := place{index, e.term}
	chain, known := m.prefixes[at]
	if !known {
		m.prefixes[at] = e.chain
		if live && m.leaders[e.term].server != s {
			m.fail(property.OnlyLeaderCreatesEntries,
				"The first server with an entry of term %d at index %d is %s, which is not the "+
					"leader of that term.", e.term, index, s.name)
		}
		return
	}
	if chain != e.chain {
		m.fail(property.LogMatching,
			"%s has an entry of term %d at index %d, as another server had, but the two logs "+
				"differ there or before. A follower must refuse AppendEntries unless its entry "+
				"at prevLogIndex has prevLogTerm, and must delete conflicting entries.",
			s.name, e.term, index)
	}
}

// compact makes a log begin behind a snapshot, which stands for the committed entries up to there.
func (m *Monitor) compact(s *server, t raft.Transition) {
	if !m.checkSnapshot(s, t) {
		return
	}
	index := t.SnapshotIndex
	if index < len(s.log) && s.log[index].chain == m.committed[index].chain {
		return // the server has compacted its own log
	}
	if t.Log == nil && t.LastIndex > index {
		m.failWith(property.SnapshotReplacesConflicts,
			property.KeptConflictingLog(s.name, index, t.SnapshotTerm))
	}
	s.log = m.prefix(index)
}

// checkSnapshot checks that a server's snapshot covers committed entries.
func (m *Monitor) checkSnapshot(s *server, t raft.Transition) bool {
	index := t.SnapshotIndex
	switch {
	case index >= len(m.committed):
		m.fail(property.SnapshotIsCommitted,
			"%s has a snapshot up to index %d, but only %d entries are committed.",
			s.name, index, len(m.committed)-1)
		return false
	case t.SnapshotTerm != m.committed[index].term:
		m.fail(property.SnapshotIsCommitted,
			"%s has a snapshot that ends with an entry of term %d at index %d, but the committed "+
				"entry there is of term %d.",
			s.name, t.SnapshotTerm, index, m.committed[index].term)
	}
	return true
}

// prefix returns a log with the committed entries up to index.
func (m *Monitor) prefix(index int) []entry {
	log := make([]entry, index+1)
	for i := range log {
		log[i] = m.committed[i].entry
	}
	return log
}

// checkReport checks that a report is consistent with itself and with those before it. If it
// isn't, the fault may be in the reporting.
func (m *Monitor) checkReport(s *server, t raft.Transition) {
	last, lastTerm := t.SnapshotIndex, t.SnapshotTerm
	switch {
	case len(t.Log) > 0:
		last = t.From + len(t.Log) - 1
		lastTerm = t.Log[len(t.Log)-1].Term
	case t.Log != nil && t.From > t.SnapshotIndex+1 && t.From <= len(s.log) && s.reports:
		last = t.From - 1
		lastTerm = s.log[t.From-1].term
	case t.Log == nil && s.reports && s.last.LastIndex > t.SnapshotIndex:
		last, lastTerm = s.last.LastIndex, s.last.LastTerm
	}
	if t.LastIndex != last || t.LastTerm != lastTerm {
		m.fail(property.ReportsFitTogether,
			"%s reports that its log ends at index %d with term %d, but by its earlier reports "+
				"it ends at index %d with term %d.",
			s.name, t.LastIndex, t.LastTerm, last, lastTerm)
	}
	if t.Applied > t.CommitIndex || t.CommitIndex > t.LastIndex ||
		t.SnapshotIndex > t.CommitIndex {
		m.fail(property.IndicesAreOrdered,
			"%s has a snapshot up to index %d, has applied up to %d, and has commit index %d, "+
				"with a log that ends at %d.",
			s.name, t.SnapshotIndex, t.Applied, t.CommitIndex, t.LastIndex)
	}
}
