package rules

import (
	"reflect"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/internal/property"
)

// This file reconstructs the leaders' logs from their requests, and checks Log Matching, Leader
// Append-Only and Leader Completeness on them (Figure 3).

// A logHistory holds what the leaders' requests have shown of their logs.
type logHistory struct {
	leaderships      map[int]*leadership // keyed by term
	tree             logTree
	highestSentIndex int

	// origin is the index before the first entry, as AppendEntries counts: usually 0, but -1 in an
	// implementation that counts from 0. It is valid once hasOrigin is set.
	origin    int
	hasOrigin bool

	entryType          reflect.Type // the implementation's type of log entries; nil until known
	hasNoOps           bool         // entries without a command may shift the service's indices
	termZeroHasEntries bool         // term 0 has had a leader with entries, as 2018's tests allow
}

// A leadership is a server's time as the leader of a term.
type leadership struct {
	leader         *server
	term           int
	firstRequestAt time.Duration
	lastSent       entry           // the highest entry that the leader has sent
	matchIndex     map[*server]int // the last index that each follower may have accepted
	backlog        backlog
}

func newLogHistory() logHistory {
	return logHistory{leaderships: map[int]*leadership{}, tree: logTree{}}
}

// leaderOf returns the server that has acted as the leader of a term, or nil.
func (m *Monitor) leaderOf(term int) *server {
	if l := m.leaderships[term]; l != nil {
		return l.leader
	}
	return nil
}

// checkLeaderRequest checks an AppendEntries or InstallSnapshot that s sends.
func (m *Monitor) checkLeaderRequest(s *server, r *request) {
	if r.term < 0 {
		return
	}
	if r.term == 0 {
		m.recordTermZeroRequest(r)
		return
	}

	l := m.leaderships[r.term]
	if l == nil {
		l = &leadership{
			leader:         s,
			term:           r.term,
			firstRequestAt: m.world.Now(),
			matchIndex:     map[*server]int{},
		}
		m.leaderships[r.term] = l
		m.checkNewLeader(s, r)
	}
	if l.leader != s {
		m.checkNewLeader(s, r) // if s was never elected, this gives a more precise report
		m.violate(s, violation{
			check:     property.OnlyLeaderAppends,
			eventKind: trace.KindSent,
			what: contract.Say(
				"%s sends %s of term %d, and so has %s. At most one of them leads that term.",
				s, r.method, r.term, l.leader),
		})
	}

	if m.unreadable[inputEntries] {
		return
	}
	if r.hasEntries() {
		m.checkSentEntries(l, r)
	}
	if r.hasCommit {
		m.checkSentCommitIndex(l, r.commit)
		l.backlog.update(r.commit, r.lastEntry(), m.world.Now())
	}
}

// recordTermZeroRequest records a leader's request of term 0, which is not checked. The rules use
// the term 0 to mean no entry, so they assume that the entries of that term may be committed, and
// require no server to keep them.
func (m *Monitor) recordTermZeroRequest(r *request) {
	if r.hasCommit {
		m.learnInitialCommit(r.commit)
	}
	if r.hasEntries() {
		m.termZeroHasEntries = true
		m.learnOrigin(r)
		m.highestSentIndex = max(m.highestSentIndex, r.lastEntry().index)
		m.highestCommit = max(m.highestCommit, r.lastEntry().index)
	}
}

// learnOrigin learns the origin from a request whose entries may be the first of the log.
func (m *Monitor) learnOrigin(r *request) {
	if !m.hasOrigin {
		m.origin = r.prev.index
		m.highestCommit = r.prev.index
		m.hasOrigin = true
	}
	if m.termZeroHasEntries {
		// A PrevLogTerm of 0 does not mark the start of such a log, so use the lowest index seen.
		m.origin = min(m.origin, r.prev.index)
		m.tree[0] = entry{index: m.origin, term: -1}
	}
}

// checkSentEntries records the entries of a request, and checks that they are consistent with all
// entries that have been sent or committed before.
func (m *Monitor) checkSentEntries(l *leadership, r *request) {
	last := r.lastEntry()
	if r.prev.term <= 0 {
		m.learnOrigin(r)
	}
	m.entryType = r.entryType
	m.hasNoOps = m.hasNoOps || r.hasNoOp
	m.highestSentIndex = max(m.highestSentIndex, last.index)
	m.detectLogInMap(l.leader)

	m.addToTree(l, r)
	m.checkAppendOnly(l, last)
	if l.lastSent.term == 0 || last.index > l.lastSent.index {
		l.lastSent = last
	}

	// An entry of the leader's own term must follow everything that earlier leaders have committed.
	committedEarlier := m.committed.term > 0 && m.committedInTerm < l.term
	if committedEarlier && last.term == l.term && m.tree.excludes(last, m.committed) {
		m.violate(l.leader, violation{
			check:     property.LeaderCompleteness,
			eventKind: trace.KindSent,
			what:      m.describeIncompleteLeader(l.leader, l.term),
		})
	}
}

// addToTree records where each term in a request begins, and checks that earlier requests agree.
func (m *Monitor) addToTree(l *leadership, r *request) {
	for i, termEnd := range r.termEnds {
		if termEnd.term > l.term {
			m.violateOwnLog(l, contract.Say("%s sends %v in a request of the earlier term %d.",
				l.leader, termEnd, l.term))
			continue
		}
		if i == 0 && !m.isPrevReliable(l, r.prev) {
			continue
		}

		parent := r.prev
		if i > 0 {
			parent = r.termEnds[i-1]
		}
		knownParent, isKnown := m.tree[termEnd.term]
		if !isKnown && parent.term < termEnd.term {
			m.tree[termEnd.term] = parent
		} else if i > 0 && parent != knownParent {
			m.violateOwnLog(l, contract.Say(
				"%s sends a log in which the entries of term %d follow %v. "+
					"In an earlier request they followed %v.",
				l.leader, termEnd.term, parent, knownParent))
		}
	}
}

// isPrevReliable reports whether the entry that PrevLogIndex and PrevLogTerm name is certainly in
// the leader's log. At the end of a snapshot, some Rafts send a wrong PrevLogTerm or none, which
// does no harm since that entry is committed. So in a run with snapshots, prev is reliable only if
// the leader's RequestVote named the same entry.
func (m *Monitor) isPrevReliable(l *leadership, prev entry) bool {
	if prev.term <= 0 {
		return prev.index == m.origin
	}
	if m.options.NoSnapshots {
		return true
	}
	last := m.campaignOf(l.leader, l.term).lastEntry
	return prev.term == last.term && prev.index-m.origin == last.index-m.emptyLogIndex
}

// checkAppendOnly checks that an entry which a leader sends is in the same log as the highest entry
// that the leader has sent before.
func (m *Monitor) checkAppendOnly(l *leadership, sent entry) {
	lower, higher := sent, l.lastSent
	if lower.index > higher.index {
		lower, higher = higher, lower
	}
	if l.lastSent.term > 0 && m.tree.excludes(higher, lower) {
		m.violateOwnLog(l, contract.Say(
			"%s, leader of term %d, has sent both %v and %v, which are not in one log. "+
				"A leader only appends.", l.leader, l.term, l.lastSent, sent))
	}
}

// violateOwnLog records that a leader sends entries which can't be from its log.
func (m *Monitor) violateOwnLog(l *leadership, what contract.Message) {
	m.violate(l.leader,
		violation{check: property.LeaderSendsOwnLog, eventKind: trace.KindSent, what: what})
}
