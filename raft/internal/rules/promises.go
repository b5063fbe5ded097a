package rules

import (
	"slices"

	"6.824/labrpc/labtest/sim"
)

// The rules for what a server has acknowledged. A leader counts on it, so a crash at any moment
// must leave it there, until the leader of a later term replaces what is not committed.
var (
	storedFirst = rule{"an entry is stored before it is acknowledged",
		"Raft extended, Figure 2 and §5.3", fields(logField, successField, saveCall)}
	staysStored = rule{"an acknowledged entry stays stored",
		"Raft extended, §5.3, §7 and Figures 2 and 13", fields(logField, saveCall)}
	suffixFits = rule{"a snapshot replaces what conflicts with it",
		"Raft extended, §7 and Figure 13, 7", fields(logField, saveCall)}
)

// A keeper has what a server has been sent, has promised to keep, and has stored.
type keeper struct {
	leader     *server // the leader of the latest term that it has heard from
	leaderTerm int
	kept       entry // it must keep this entry and those before

	offered  entry // the highest index that it has got from that leader, with the leader's term
	mayStore entry // offered, as it was at the latest write or InstallSnapshot

	// It has just accepted this entry in a term, with an index 0 in its reply. That field is only
	// unset if the entry turns out to be in its memory.
	doubtful   entry
	doubtfulIn int
	disk
	memory
}

// offered takes a leader's request that has arrived.
func (m *Monitor) offered(c *call) {
	s := c.to
	if c.term < s.leaderTerm {
		return
	}
	s.leader = c.from
	if c.term > s.leaderTerm {
		s.leaderTerm, s.offered = c.term, entry{m.origin, c.term}
		s.kept = m.irreplaceable(s.kept, c.term)
	}
	if c.kind == installSnapshot {
		s.offered.index = max(s.offered.index, m.highest)
		s.mayStore = s.offered // saving a snapshot need not change the state
	} else if len(c.runs) > 0 {
		s.offered.index = max(s.offered.index, c.last().index)
	}
}

// irreplaceable returns how much of the log that ends with last the leader of a term must leave.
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
	s, last := c.to, c.last()
	if c.term < c.promisedTerm {
		m.broke(s, oldTermsAreRefused, "replied", "old-leader-obeyed",
			"%s accepts entries from the leader of term %d, after it has been in term %d.",
			s, c.term, c.promisedTerm)
	}
	s.promisedTerm = max(s.promisedTerm, c.term)
	partly := slices.ContainsFunc(r.numbers, func(n int) bool { return n < last.index })
	if m.unread[entries] || !m.hasOrigin || c.term < s.leaderTerm {
		return
	} else if partly {
		lower := func(n int) bool { return n > 0 && n < last.index }
		if !m.saves && !slices.ContainsFunc(r.numbers, lower) {
			s.doubtful, s.doubtfulIn = last, c.term
		}
		return
	}
	// An entry of the leader's own term can only have come from that leader. So a write must have
	// followed, whether or not the disk can be read.
	if m.saves && last.term == c.term && s.mayStore.olderThan(last) {
		m.broke(s, storedFirst, "replied", "", "%s acknowledges %v, but has saved nothing new "+
			"since it first got that entry.", s, last).explain = m.unsaved(s, last)
	}
	m.promise(s, c.term, last, "replied", "acknowledges")
}

// promise takes a server's word, in a term, that it has the log up to an entry. verb says in a
// report how it gave its word.
func (m *Monitor) promise(s *server, term int, last entry, event, verb string) {
	if term < s.leaderTerm || s.kept.term > 0 && last.index <= s.kept.index {
		return
	}
	extends := s.kept.term == last.term
	s.kept, s.foundInMemory = last, false
	if extends && s.onlyGrew() {
		return
	}
	if lost, ok := m.missingOnDisk(s); ok {
		m.broke(s, storedFirst, event, "", "%s %s %v, but its disk lacks %s.", s, verb, last,
			describe(lost, last)).explain = m.unsaved(s, last)
	}
}

// describe names the entries of which a stored log lacks one, given the result of [tree.missing].
func describe(lost, last entry) string {
	if lost == last {
		return "that entry, or an earlier one of its term"
	}
	return lost.String() + ", or an earlier one of that term"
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
			b.Finding = "entries-not-saved"
		}
	}
}

// checkWrite checks what a server has just written to its disk. A crash can come after any write.
func (m *Monitor) checkWrite(s *server, newSnapshot bool) {
	lost, ok := m.missingOnDisk(s)
	if !ok {
		return
	}
	b := m.broke(s, staysStored, "replace", "cut-without-conflict",
		"%s has acknowledged %v, and now saves a state that lacks %s.", s, s.kept,
		describe(lost, s.kept))
	for _, c := range m.open {
		if c.to == s && c.kind == appendEntries && c.term < c.promisedTerm {
			b.Finding = "old-leader-obeyed"
			return
		}
	}
	if m.options.NoSnapshots {
		return
	}
	b.explain = func(b *sim.Breach) {
		// If all is well at the end of the step, only the writes were in the wrong order.
		_, stillLost := m.missingOnDisk(s)
		installing := snapshotMethod.Matches(methodName(b.Method))
		switch {
		case !stillLost || s.snapshotIndex < s.highestSnapshot || !newSnapshot && b.Method == "":
			b.Finding = "snapshot-saved-apart"
			b.Text += " The snapshot that it saves with that state does not cover them."
		case installing && newSnapshot:
			b.Finding = "matching-tail-dropped"
		case installing:
			b.Finding = "snapshot-saved-apart"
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
	if known && m.readsDisks && snapshotMethod.Matches(methodName(s.handling)) && m.readLog(s) &&
		s.lastTerm > 0 && s.lastTerm < term {
		m.broke(s, suffixFits, "replace", "conflicting-tail-kept", "%s saves a snapshot that "+
			"ends in term %d, and keeps entries of term %d behind it.", s, term, s.lastTerm)
	}
}

// checkMemory looks for acknowledged entries in the fields of a Raft that saves nothing yet, or
// nothing readable. It applies only where no snapshot can stand for the entries, and while no
// goroutine stalls in the middle of a change.
func (m *Monitor) checkMemory(s *server) {
	doubtful := s.doubtful
	s.doubtful = entry{}
	if m.readsDisks || !m.options.NoSnapshots || m.w.Stalled() || m.unread[entries] ||
		s.kept.term == 0 && doubtful.term == 0 {
		return
	}
	stored := m.inMemory(s)
	if stored == nil {
		return
	}
	if _, lacks := m.tree.missing(stored, m.origin, doubtful); doubtful.term > 0 && !lacks {
		m.promise(s, s.doubtfulIn, doubtful, "", "acknowledges")
	}
	if s.kept.term == 0 {
		return
	}
	lost, lacks := m.tree.missing(stored, m.origin, s.kept)
	switch {
	case !lacks:
		// Only an entry that is not committed shows that this is the log, and not a queue for the
		// service.
		m.readsMemory = m.readsMemory || s.kept.index > m.announced
		s.foundInMemory = true
	case !m.readsMemory:
	case s.foundInMemory:
		m.broke(s, staysStored, "", "cut-without-conflict",
			"%s has acknowledged %v, and now its log lacks %s.", s, s.kept,
			describe(lost, s.kept))
	default:
		m.broke(s, storedFirst, "", "", "%s acknowledges %v, but its log lacks %s.", s, s.kept,
			describe(lost, s.kept))
	}
}
