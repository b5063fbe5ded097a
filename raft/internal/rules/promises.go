package rules

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/internal/property"
)

// logPromises holds the entries that a server has been sent, and those that it must keep.
type logPromises struct {
	leader     *server // the leader of the latest term that it has heard from
	leaderTerm int
	mustKeep   entry // it must keep this entry and those before
	keptIn     int   // its incarnation when it promised those entries, or last saved them

	offered        entry // the highest index that it has got from that leader, and leaderTerm
	offeredAtWrite entry // the value of offered at its latest write or InstallSnapshot

	// The server has just accepted this entry in this term, but its reply had an index of 0. That
	// may mean "nothing accepted", or be an unused field. It counts as a promise if the entry
	// turns out to be in the server's memory.
	doubtful   entry
	doubtfulIn int
}

// leaderRequestArrived records that a server has received a leader's request.
func (m *Monitor) leaderRequestArrived(c *call) {
	s := c.to
	if c.term < s.leaderTerm {
		return
	}
	s.leader = c.from
	if c.term > s.leaderTerm {
		s.leaderTerm = c.term
		s.offered = entry{m.origin, c.term}
		s.mustKeep = m.irreplaceable(s.mustKeep, c.term)
	}
	if c.kind == installSnapshot {
		m.lookedAtSnapshots()
		s.offered.index = max(s.offered.index, m.highest)
		s.offeredAtWrite = s.offered // saving a snapshot need not change the state
	} else if len(c.runs) > 0 {
		s.offered.index = max(s.offered.index, c.last().index)
	}
}

// irreplaceable returns the last entry, of the log that ends with last, that the leader of a term
// must not replace: the known committed part of that log.
func (m *Monitor) irreplaceable(last entry, term int) entry {
	switch {
	case m.committedBy > term: // Leader Completeness says nothing about earlier leaders
		return entry{}
	case m.tree.includes(last, m.committed):
		return m.committed
	case m.tree.includes(m.committed, last):
		return last
	}
	return entry{}
}

// acknowledged checks a follower that has accepted entries: Figure 2, AppendEntries RPC.
func (m *Monitor) acknowledged(c *call, r reply) {
	s := c.to
	last := c.last()
	if c.term < c.promisedTerm {
		m.broke(s, property.OldTermsAreRefused, trace.KindReplied, contract.FactOldLeaderObeyed,
			"%s accepts entries from the leader of term %d, after it has been in term %d.",
			s, c.term, c.promisedTerm)
	}
	s.promisedTerm = max(s.promisedTerm, c.term)
	partly := slices.ContainsFunc(r.numbers, func(n int) bool { return n < last.index })
	if m.unread[entries] || !m.hasOrigin || c.term < s.leaderTerm {
		return
	} else if partly {
		m.looked(acceptedLogs, false)
		lower := func(n int) bool { return n > 0 && n < last.index }
		if !m.sawSave && !slices.ContainsFunc(r.numbers, lower) {
			s.doubtful, s.doubtfulIn = last, c.term
		}
		return
	}
	m.looked(acceptedLogs, true)
	// An entry of the leader's own term can only have come from that leader. So the server must
	// have written since it first received the entry, whether or not its disk can be read.
	if m.sawSave && last.term == c.term && s.offeredAtWrite.olderThan(last) {
		m.broke(s, property.StoredBeforeAcknowledged, trace.KindReplied, contract.Fact{},
			"%s acknowledges %v, but has saved nothing new "+
				"since it first got that entry.", s, last).explain = m.unsaved(s, last)
	}
	m.promise(s, c.term, last, trace.KindReplied)
}

// promise records that a server has, in a term, vouched for its log up to an entry, and checks its
// disk. A follower does so by acknowledging the entry, and a leader by counting its own copy.
func (m *Monitor) promise(s *server, term int, last entry, event string) {
	if term < s.leaderTerm || (s.mustKeep.term > 0 && last.index <= s.mustKeep.index) {
		return
	}
	if !m.w.Lacks(contract.Persistence) {
		m.looked(diskWrites, m.sawSave)
	}
	extends := s.mustKeep.term == last.term
	s.mustKeep = last
	s.keptIn = s.incarnation
	s.foundInMemory = false
	if extends && s.onlyGrew() {
		return
	}
	switch lost, ok := m.missingOnDisk(s); {
	case !ok:
	case m.leaderOf(term) == s:
		m.broke(s, property.StoredBeforeAcknowledged, event, contract.Fact{},
			"%s counts its own copy of %v, but its disk lacks %s.",
			s, last, describe(lost, last)).explain = m.unsaved(s, last)
	case m.sawSnapshot && s.snapshotIndex == 0:
		m.broke(s, property.StoredBeforeAcknowledged, event, contract.Fact{},
			"%s acknowledges %v, but its disk has no snapshot, and lacks %s.",
			s, last, describe(lost, last)).explain = m.unsaved(s, last)
	default:
		m.broke(s, property.StoredBeforeAcknowledged, event, contract.Fact{},
			"%s acknowledges %v, but its disk lacks %s.",
			s, last, describe(lost, last)).explain = m.unsaved(s, last)
	}
}

// describe says what a stored log lacks, given the result of [tree.missing]. Counting can't tell
// which entry of a term is missing.
func describe(lost, last entry) contract.Message {
	if lost == last {
		return contract.Say("that entry, or an earlier one of its term")
	}
	return contract.Say("%v, or an earlier one of that term", lost)
}

// unsaved returns a function that gives a breach the finding "entries-not-saved" if the server has
// the entries in its memory.
func (m *Monitor) unsaved(s *server, last entry) func(*sim.Breach) {
	return func(b *sim.Breach) {
		covered, known := m.covered(s)
		if !known {
			covered = m.origin
		}
		if _, lacks := m.tree.missing(m.inMemory(s), covered, last); !lacks {
			b.Finding = contract.FactEntriesNotSaved.Name
		}
	}
}

// checkWrite checks what a server has just written to its disk. A crash can come after any write.
func (m *Monitor) checkWrite(s *server, newSnapshot bool) {
	lost, ok := m.missingOnDisk(s)
	if !ok {
		s.keptIn = s.incarnation
		return
	}
	b := m.broke(s, property.AcknowledgedStaysStored, trace.KindReplace,
		contract.FactCutWithoutConflict,
		"%s has acknowledged or committed %v, and now saves a state that lacks %s.", s, s.mustKeep,
		describe(lost, s.mustKeep))
	if s.keptIn != s.incarnation { // it may not have read its log back
		b.Finding = ""
		b.What = contract.Say("%s It has restarted in between.", b.What)
	}
	for _, c := range m.open {
		if c.to == s && c.kind == appendEntries && c.term < c.promisedTerm {
			b.Finding = contract.FactOldLeaderObeyed.Name
			return
		}
	}
	if m.options.NoSnapshots {
		return
	}
	b.explain = func(b *sim.Breach) {
		// If the entry is on disk by the end of the step, the writes were only in the wrong order.
		_, stillLost := m.missingOnDisk(s)
		installing := snapshotMethod.Matches(methodName(b.Method))
		switch {
		case !stillLost || s.snapshotIndex < s.highestSnapshot || !newSnapshot && b.Method == "":
			b.Finding = contract.FactSnapshotSavedApart.Name
			b.What = contract.Say("%s No snapshot on its disk covers that entry after this write.",
				b.What)
		case installing && newSnapshot:
			b.Finding = contract.FactMatchingTailDropped.Name
		case installing:
			b.Finding = contract.FactSnapshotSavedApart.Name
		case newSnapshot:
			b.Finding = ""
		}
	}
}

// checkSuffix checks the log that a server saves with a new snapshot. If that log ends with an
// earlier term than the snapshot, it breaks Log Matching. Figure 13 forbids that, although the
// leader's next entries usually repair it.
func (m *Monitor) checkSuffix(s *server) {
	term, known := m.tree.termAt(m.committed, m.origin+s.snapshotIndex)
	if known && m.canReadDisks && snapshotMethod.Matches(methodName(s.handling)) && m.readLog(s) &&
		s.lastTerm > 0 && s.lastTerm < term {
		m.broke(s, property.SnapshotReplacesConflicts, trace.KindReplace,
			contract.FactConflictingTailKept,
			"%s saves a snapshot that "+
				"ends in term %d, and keeps entries of term %d after it.", s, term, s.lastTerm)
	}
}

// checkMemory looks for acknowledged entries in the fields of a Raft that saves nothing yet, or
// nothing readable. It applies only in runs without snapshots, which might hold the entries
// instead, and not while a goroutine is stalled, perhaps in the middle of a change.
func (m *Monitor) checkMemory(s *server) {
	doubtful := s.doubtful
	s.doubtful = entry{}
	if m.canReadDisks || !m.options.NoSnapshots || m.w.Stalled() || m.unread[entries] ||
		(s.mustKeep.term == 0 && doubtful.term == 0) {
		return
	}
	stored := m.inMemory(s)
	if stored == nil {
		return
	}
	if _, lacks := m.tree.missing(stored, m.origin, doubtful); doubtful.term > 0 && !lacks {
		m.looked(acceptedLogs, true)
		m.promise(s, s.doubtfulIn, doubtful, "")
	}
	if s.mustKeep.term == 0 {
		return
	}
	lost, lacks := m.tree.missing(stored, m.origin, s.mustKeep)
	switch {
	case !lacks:
		// A slice with only committed entries may be a queue for the service. An uncommitted entry
		// shows that it is the log.
		m.canReadMemory = m.canReadMemory || s.mustKeep.index > m.announced
		s.foundInMemory = true
	case !m.canReadMemory:
	case s.foundInMemory:
		m.broke(s, property.AcknowledgedStaysStored, "", contract.FactCutWithoutConflict,
			"%s has acknowledged or committed %v, and now its log lacks %s.", s, s.mustKeep,
			describe(lost, s.mustKeep))
	default:
		m.broke(s, property.StoredBeforeAcknowledged, "", contract.Fact{},
			"%s acknowledges %v, but its log lacks %s.", s, s.mustKeep,
			describe(lost, s.mustKeep))
	}
}
