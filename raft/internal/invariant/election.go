package invariant

import (
	"6.824/raft"
	"6.824/raft/internal/property"
)

// A tenure is a server's time as the leader of a term.
type tenure struct {
	server      *server
	incarnation int
}

// checkElection checks Election Safety: at most one leader can be elected in a given term (Figure
// 3, §5.2). It rests on majorities, and on each server giving at most one vote per term, even if
// it crashes in between.
func (m *Monitor) checkElection(s *server, incarnation, term int) {
	now := tenure{s, incarnation}
	before, ok := m.leaders[term]
	switch {
	case !ok:
		m.leaders[term] = now
	case before.server != s:
		m.failWith(property.ElectionSafety, property.TwoLeaders(s.name, before.server.name, term))
	case before.incarnation != incarnation:
		m.fail(property.ElectionSafety,
			"%s leads in term %d again after a restart. A server starts as a follower and can "+
				"win only an election of a new term.", s.name, term)
	}
}

// A ballot is a server's one vote in a term.
type ballot struct {
	server *server
	term   int
}

// checkVotes checks that a new leader has the votes of a majority in its term. Without them there
// may be two leaders, but only if there is another candidate.
func (m *Monitor) checkVotes(s *server, t raft.Transition) {
	voted := func(voter *server) bool {
		vote, known := m.ballots[ballot{voter, t.Term}]
		// it may have voted in that term and left it between two reports
		passed := !known && voter.ever && voter.last.Term > t.Term
		return passed || (known && vote == t.VotedFor)
	}
	if t.VotedFor != -1 && m.majority(s, voted) {
		return
	}
	if m.nameOf(t.VotedFor) != s.name {
		m.fail(property.ElectedByMajority,
			"%s leads term %d, but has not voted for itself in that term.", s.name, t.Term)
		return
	}
	m.failWith(property.ElectedByMajority,
		property.LeadsWithoutMajority(s.name, t.Term, m.count(s, voted)))
}

// Leads processes a late result of GetState: the server has led the term at some time.
func (m *Monitor) Leads(name string, incarnation, term int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if s := m.byName[name]; s != nil {
		m.checkElection(s, incarnation, term)
	}
}

// State processes a result of GetState. Incarnations of a server count from 1.
func (m *Monitor) State(name string, incarnation, term int, isLeader bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.byName[name]
	if s == nil || s.foreign {
		return
	}
	if term < s.term {
		m.failWith(property.TermsNeverFall, property.GetStateTermFell(name, term, s.term))
	}
	s.term = max(s.term, term)
	if isLeader {
		m.checkElection(s, incarnation, term)
	}
}
