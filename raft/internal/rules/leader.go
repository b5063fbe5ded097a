package rules

import (
	"reflect"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/internal/property"
)

// logs holds what the leaders' requests have shown of their logs.
type logs struct {
	leaders map[int]*leadership // by term
	tree    tree
	highest int // the highest index that was sent

	ledInTermZero bool // a leader of term 0 has sent entries, as the tests of 2018 allow

	// Implementations count from 0 or from 1, and not always in the same way in all fields.
	origin       int // the index before the first entry
	hasOrigin    bool
	noCommit     int // the commit index before anything is committed
	hasNoCommit  bool
	entryType    reflect.Type
	extraEntries bool // some entries have no command, so the service's indices may differ

	announced   int   // the highest commit index that a leader has shown
	committed   entry // the last entry that is known to be committed
	committedBy int   // the term of the leader that announced it
}

// A leadership is a server's time as the leader of a term.
type leadership struct {
	leader *server
	term   int
	began  time.Duration   // when it sent its first request
	last   entry           // the last entry that it has sent
	match  map[*server]int // for each follower, the last index that it may have accepted

	backlog backlog
}

func newLogs() logs { return logs{leaders: map[int]*leadership{}, tree: tree{}} }

// leaderOf returns the server that has acted as the leader of a term, or nil.
func (m *Monitor) leaderOf(term int) *server {
	if l := m.leaders[term]; l != nil {
		return l.leader
	}
	return nil
}

// sentAsLeader checks a request that only a leader may send.
func (m *Monitor) sentAsLeader(s *server, r *request) {
	l := m.leaders[r.term]
	switch {
	case r.term < 0:
		return
	case r.term == 0:
		m.sentInTermZero(r)
		return
	case l == nil:
		l = &leadership{leader: s, term: r.term, began: m.w.Now(), match: map[*server]int{}}
		m.leaders[r.term] = l
		m.elected(s, r)
	case l.leader != s:
		m.elected(s, r) // its report is more precise if this server was never elected
		m.broke(s, property.OnlyLeaderAppends, trace.KindSent, contract.Fact{},
			"%s sends %s of term %d, and so has %s. At most one of them leads that term.",
			s, r.method, r.term, l.leader)
	}
	if m.unread[entries] {
		return
	}
	if len(r.runs) > 0 {
		m.sendsEntries(l, r)
	}
	if r.hasCommit {
		m.sentCommitIndex(l, r.commit)
		l.backlog.update(r.commit, r.last(), m.w.Now())
	}
}

// sentInTermZero records a leader's request of term 0. The other rules use the term 0 to mean no
// entry, so they treat that term's entries as possibly committed, and never as promised.
func (m *Monitor) sentInTermZero(r *request) {
	if r.hasCommit && !m.hasNoCommit {
		m.noCommit, m.hasNoCommit = r.commit, true
	}
	if len(r.runs) > 0 {
		m.ledInTermZero = true
		m.findOrigin(r)
		m.highest = max(m.highest, r.last().index)
		m.announced = max(m.announced, r.last().index)
	}
}

// findOrigin learns the origin from a request whose entries may be the first of the log. If
// entries have the term 0, the origin is the lowest previous index of any request.
func (m *Monitor) findOrigin(r *request) {
	if !m.hasOrigin {
		m.origin = r.prev.index
		m.announced = r.prev.index
		m.hasOrigin = true
	}
	if m.ledInTermZero {
		m.origin = min(m.origin, r.prev.index)
		m.tree[0] = entry{m.origin, -1}
	}
}

// sendsEntries adds a request's entries to the tree, and checks that they fit what has been sent
// before: Log Matching, Leader Append-Only and Leader Completeness.
func (m *Monitor) sendsEntries(l *leadership, r *request) {
	s := l.leader
	last := r.last()
	if r.prev.term <= 0 {
		m.findOrigin(r)
	}
	m.entryType = r.entryType
	m.extraEntries = m.extraEntries || r.noCommand
	m.lookForMap(s)
	m.highest = max(m.highest, last.index)
	before := r.prev
	for i, run := range r.runs {
		known, ok := m.tree[run.term]
		switch {
		case run.term > l.term:
			m.broke(s, property.LeaderSendsOwnLog, trace.KindSent, contract.Fact{},
				"%s sends %v in a request of the earlier term %d.",
				s, run, l.term)
		case i == 0 && !m.trustsPrev(l, before):
		case !ok && before.term < run.term:
			m.tree[run.term] = before
		case i > 0 && before != known:
			m.broke(s, property.LeaderSendsOwnLog, trace.KindSent, contract.Fact{},
				"%s sends a log in which the entries of term %d follow %v. "+
					"In an earlier request they followed %v.", s, run.term, before, known)
		}
		before = run
	}
	shorter, longer := last, l.last
	if shorter.index > longer.index {
		shorter, longer = longer, shorter
	}
	if l.last.term > 0 && m.tree.excludes(longer, shorter) {
		m.broke(s, property.LeaderSendsOwnLog, trace.KindSent, contract.Fact{},
			"%s, leader of term %d, has sent both %v and %v, which "+
				"are not in one log. A leader only appends.", s, l.term, l.last, last)
	}
	if l.last.term == 0 || last.index > l.last.index {
		l.last = last
	}
	if m.committed.term > 0 && m.committedBy < l.term && last.term == l.term &&
		m.tree.excludes(last, m.committed) {
		m.broke(s, property.LeaderCompleteness, trace.KindSent, contract.Fact{},
			"%s, leader of term %d, sends a log without %v, "+
				"which the leader of term %d has committed.", s, l.term, m.committed,
			m.committedBy)
	}
}

// trustsPrev reports whether the entry that a leader names before its new ones is certainly in its
// log. At the end of a snapshot, some Rafts send a wrong PrevLogTerm or none, which does no harm
// since that entry is committed. So in a run with snapshots, prev is trusted only if the leader's
// request for votes named the same entry.
func (m *Monitor) trustsPrev(l *leadership, prev entry) bool {
	if prev.term <= 0 || m.options.NoSnapshots {
		return prev.term > 0 || prev.index == m.origin
	}
	last := m.election(l.leader, l.term).last
	return prev.term == last.term && prev.index-m.origin == last.index-m.emptyLog
}

// notRefused raises a follower's match index after an AppendEntries that it may have accepted.
func (m *Monitor) notRefused(c *call, r reply) {
	l := m.leaders[c.term]
	if l == nil {
		return
	}
	index := c.last().index
	for _, n := range r.numbers { // it may also confirm entries that arrived out of order
		index = max(index, min(n, c.to.offered.index))
	}
	if match, ok := l.match[c.to]; !ok || index > match {
		l.match[c.to] = index
	}
}

// sentCommitIndex checks the commit index in a leader's request.
func (m *Monitor) sentCommitIndex(l *leadership, commit int) {
	if !m.hasNoCommit {
		m.noCommit, m.hasNoCommit = commit, true
	}
	m.commits(l, commit-max(0, m.noCommit-m.origin), trace.KindSent)
}

// applied checks the index of a command that a server has applied in the Raft suite. That shows
// what a leader has committed even if it crashes before its next request. No-ops may make the
// index in the log higher than the service's, but never lower.
func (m *Monitor) applied(s *server, index int) {
	l := m.leaders[s.promisedTerm]
	if l != nil && l.leader == s && s.leaderTerm <= l.term && !m.unread[entries] &&
		!m.unread[commits] {
		earlier := m.pending
		m.commits(l, m.origin+index, trace.KindReport)
		if m.pending != earlier { // it may apply first, and write its commit index afterwards
			m.pending.Since = l.began
		}
	}
}

// commits checks a leader's commit index: Figure 2, Rules for Servers, Leaders. It counts the
// followers that may have the entry, not the replies, since a leader can learn of them in more
// than one way.
func (m *Monitor) commits(l *leadership, index int, event string) {
	if !m.hasOrigin || index <= m.announced {
		return
	}
	m.announced = index
	s := l.leader
	copies := m.copies(l, index)
	switch {
	case copies == len(m.servers) || m.isCommitted(index):
	case copies < m.majority():
		m.broke(s, property.MajorityHasWhatIsCommitted, event, contract.FactCommittedByMinority,
			"%s, leader of term %d, "+
				"has committed index %d, which at most %d of %d servers have accepted in that "+
				"term.", s, l.term, index, copies, len(m.servers))
	default:
		m.broke(s, property.CommitByOwnTerm, event, contract.FactOldTermCommitted,
			"%s, leader of term %d, has "+
				"committed index %d, although no entry of its own term is on a majority. "+
				"Until then, a majority does not make earlier entries safe.", s, l.term, index)
	}
	term, known := m.tree.termAt(l.last, index)
	if !known {
		return
	}
	m.committed = entry{index, term}
	m.committedBy = l.term
	if term == l.term && copies == m.majority() { // so the leader has counted its own copy
		m.promise(s, l.term, m.committed, event)
	}
}

// matches returns the last index that each follower of a leadership may have, the highest first.
func (m *Monitor) matches(l *leadership) (all []int) {
	for _, s := range m.servers {
		match, ok := l.match[s]
		for _, c := range m.open {
			if c.kind == appendEntries && c.to == s && c.term == l.term &&
				(!ok || c.last().index > match) {
				match = c.last().index
				ok = true
			}
		}
		if ok && s != l.leader {
			all = append(all, match)
		}
	}
	slices.Sort(all)
	slices.Reverse(all)
	return all
}

// copies returns how many servers may have a leader's log up to an index, the leader included.
func (m *Monitor) copies(l *leadership, index int) int {
	below := func(match int) bool { return match < index }
	return 1 + len(slices.DeleteFunc(m.matches(l), below))
}

// isCommitted reports whether any leader so far may have been entitled to commit an index.
func (m *Monitor) isCommitted(index int) bool {
	for _, l := range m.leaders {
		// If all servers have the entry, its term does not matter.
		if l.last.index >= index && m.copies(l, index) == len(m.servers) {
			return true
		}
		if l.last.term != l.term || l.last.index < index {
			continue
		}
		matches := append([]int{l.last.index}, m.matches(l)...)
		if len(matches) < m.majority() {
			continue
		}
		stored := min(matches[m.majority()-1], l.last.index)
		if term, known := m.tree.termAt(l.last, stored); stored >= index &&
			(!known || term == l.term) {
			return true
		}
	}
	return false
}
