package rules

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/internal/property"
	"6.824/raft/rafttest/names"
)

// A server promises to keep its log up to an entry when it lets its copy count towards a majority:
// a follower by acknowledging the entry, and a leader by counting its own copy. This file tracks
// these promises, and checks that the entries are stored first (Figure 2, AppendEntries RPC).

// logPromises holds the entries that a server has received, and the entries that it must keep.
type logPromises struct {
	leader     *server // the latest leader from which the server has received a request
	leaderTerm int     // the term in which leader sent that request

	mustKeep            entry // the server must keep its log up to this entry
	mustKeepIncarnation int   // the server's incarnation when it promised or last saved mustKeep

	received        entry // the highest index received from leader, paired with leaderTerm
	receivedAtWrite entry // the value of received at the latest disk write or InstallSnapshot

	// possiblePromise is an entry that the server has just acknowledged with a reply such as
	// {Success: true, Index: 0}. The 0 may mean "nothing accepted", or be an unused field. The
	// reply counts as a promise if [Monitor.checkMemory] finds the entry in the server's memory.
	possiblePromise     entry
	possiblePromiseTerm int // the term of the request that was acknowledged
}

// recordLeaderRequest records that an AppendEntries or InstallSnapshot has reached a server.
func (m *Monitor) recordLeaderRequest(c *call) {
	s := c.to
	if c.term < s.leaderTerm {
		return
	}
	s.leader = c.from
	if c.term > s.leaderTerm {
		s.leaderTerm = c.term
		s.received = entry{index: m.origin, term: c.term}
		s.mustKeep = m.promiseUnderNewLeader(s.mustKeep, c.term)
	}

	if c.kind == names.SnapshotRPC {
		m.countSnapshotCoverage()
		s.received.index = max(s.received.index, m.highestSentIndex)
		s.receivedAtWrite = s.received // saving a snapshot need not change the saved state
	} else if c.hasEntries() {
		s.received.index = max(s.received.index, c.lastEntry().index)
	}
}

// promiseUnderNewLeader returns what remains of a promise once the server hears from the leader of
// a new term. That leader may replace all entries but those that are known to be committed.
func (m *Monitor) promiseUnderNewLeader(promised entry, term int) entry {
	switch {
	case m.committedInTerm > term: // Leader Completeness says nothing about earlier leaders
		return entry{}
	case m.tree.includes(promised, m.committed):
		return m.committed
	case m.tree.includes(m.committed, promised):
		return promised
	}
	return entry{}
}

// checkAppendReply checks a reply to AppendEntries that is not a clear refusal.
func (m *Monitor) checkAppendReply(c *call, r reply) {
	if r.answer == answerQualifiedYes && c.hasEntries() {
		m.countCoverage(contract.AcceptedEntries, false)
	}
	if !r.accepts(c.term) {
		return
	}
	s := c.to
	if r.term == c.term {
		s.lastAcceptedAppend = c
	}
	if !c.hasEntries() {
		return
	}

	if c.term < c.onArrival.promisedTerm {
		m.violate(s, violation{
			check:     property.OldTermsAreRefused,
			fact:      contract.FactOldLeaderObeyed,
			eventKind: trace.KindReplied,
			what: contract.Say(
				"%s accepts entries from the leader of term %d, after it has been in term %d.",
				s, c.term, c.onArrival.promisedTerm),
		})
	}
	s.promisedTerm = max(s.promisedTerm, c.term)

	if !m.unreadable[inputEntries] && m.hasOrigin && c.term >= s.leaderTerm {
		m.checkAcknowledgedEntries(c, r)
	}
}

// checkAcknowledgedEntries checks that a follower has stored the entries that it acknowledges.
func (m *Monitor) checkAcknowledgedEntries(c *call, r reply) {
	s := c.to
	last := c.lastEntry()

	// A lower index in the reply may mean that the follower has accepted only some of the entries.
	isLower := func(index int) bool { return index < last.index }
	if slices.ContainsFunc(r.matchIndices, isLower) {
		m.countCoverage(contract.AcceptedEntries, false)
		isSetAndLower := func(index int) bool { return index > 0 && isLower(index) }
		if !m.sawSave && !slices.ContainsFunc(r.matchIndices, isSetAndLower) {
			s.possiblePromise = last
			s.possiblePromiseTerm = c.term
		}
		return
	}
	m.countCoverage(contract.AcceptedEntries, true)

	// An entry of the leader's own term can only have come from that leader. So the server must
	// have written since it first received the entry, whether or not its disk can be read.
	if m.sawSave && last.term == c.term && s.receivedAtWrite.olderThan(last) {
		m.violateStoredFirst(s, last, trace.KindReplied, contract.Say(
			"%s acknowledges %v, but has saved nothing new since it first got that entry.",
			s, last))
	}
	m.promiseEntries(s, c.term, last, trace.KindReplied)
}

// promiseEntries records that s has, in a term, promised to keep its log up to last, and checks
// that its disk has that log. eventKind is the kind of the event that has revealed the promise.
func (m *Monitor) promiseEntries(s *server, term int, last entry, eventKind string) {
	alreadyPromised := s.mustKeep.term > 0 && last.index <= s.mustKeep.index
	if alreadyPromised || term < s.leaderTerm {
		return
	}
	if !m.world.Lacks(contract.Persistence) {
		m.countCoverage(contract.DiskWrites, m.sawSave)
	}

	extendsSameTerm := s.mustKeep.term == last.term
	s.mustKeep = last
	s.mustKeepIncarnation = s.incarnation
	s.foundInMemory = false
	if extendsSameTerm && s.largeStateGrew() {
		return
	}

	missing, isMissing := m.findMissingOnDisk(s)
	if !isMissing {
		return
	}
	gap := describeMissing(missing, last)
	var what contract.Message
	switch {
	case m.leaderOf(term) == s:
		what = contract.Say("%s counts its own copy of %v, but its disk lacks %s.", s, last, gap)
	case m.sawSnapshot && s.snapshotIndex == 0:
		what = contract.Say("%s acknowledges %v, but its disk has no snapshot, and lacks %s.",
			s, last, gap)
	default:
		what = contract.Say("%s acknowledges %v, but its disk lacks %s.", s, last, gap)
	}
	m.violateStoredFirst(s, last, eventKind, what)
}

// violateStoredFirst records that s has promised its log up to last without having it on disk. If
// the entries are in the server's memory at the end of the step, only the save was missing, and
// the violation gets the fact that says so.
func (m *Monitor) violateStoredFirst(s *server, last entry, eventKind string,
	what contract.Message) {
	m.violate(s, violation{
		check:     property.StoredBeforeAcknowledged,
		eventKind: eventKind,
		what:      what,
		refine: func(v *violation) {
			snapshotEnd, _ := m.snapshotEnd(s)
			_, isMissing := m.tree.findMissing(m.countEntriesInMemory(s), snapshotEnd, last)
			if !isMissing {
				v.fact = contract.FactEntriesNotSaved
			}
		},
	})
}
