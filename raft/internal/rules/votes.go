package rules

import (
	"cmp"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/internal/property"
)

// elections holds what the monitor knows about the elections of a cluster.
type elections struct {
	candidacies map[candidacy]*election
	// The requests that have been granted, until the reply arrives.
	votesInFlight map[callID]*call
	anyStood      bool // there has been a request for a vote
	// The last index of an empty log, as the run's first request for a vote has it.
	emptyLog int
}

type candidacy struct {
	candidate *server
	term      int
}

// An election is the campaign of one candidate in one term.
type election struct {
	stood  bool             // the candidate has sent a request
	last   entry            // the last entry of its log, by its most up-to-date request
	voters map[*server]bool // the servers that have replied with anything but a clear no
}

// A voter holds a server's part in elections: the requests that it has received, and its votes.
type voter struct {
	promisedTerm int               // see [Monitor.PromisedTerm]
	votes        map[int]*server   // by term
	votedFor     *server           // the latest candidate that it has not refused
	votedIn      map[int]int       // by term, its incarnation when it voted
	askedAt      map[candidacy]int // how many writes it had made when the first request arrived

	// The latest AppendEntries that it has accepted. When that request arrived, the server was not
	// in a later term.
	followed    *call
	repliedTerm int // the highest term in a reply since its last start
	// The earliest term of a vote that has reached it since it last stood for election; 0 if none.
	oldestVoteReceived int
}

func newElections() elections {
	return elections{candidacies: map[candidacy]*election{}, votesInFlight: map[callID]*call{}}
}

func newVoter() voter {
	return voter{votes: map[int]*server{}, votedIn: map[int]int{}, askedAt: map[candidacy]int{}}
}

func (m *Monitor) election(candidate *server, term int) *election {
	key := candidacy{candidate, term}
	if m.candidacies[key] == nil {
		m.candidacies[key] = &election{voters: map[*server]bool{}}
	}
	return m.candidacies[key]
}

// PromisedTerm returns the latest term in which a server has voted, led or acknowledged entries.
// Others rely on it, so the server must never be in an earlier term again. It returns 0 once the
// rules are off.
func (m *Monitor) PromisedTerm(name string) int {
	if m.off.Load() {
		return 0
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.servers[name].promisedTerm
}

// sentVoteRequest records that a server asks for votes. The request promises nothing yet: a
// candidate may save its term later, or give up and vote for another.
func (m *Monitor) sentVoteRequest(candidate *server, r *request) {
	if !m.anyStood && r.prev.term <= 0 {
		m.emptyLog = r.prev.index
	}
	m.anyStood = true
	// A candidate's log can still grow, by a snapshot that waited for CondInstallSnapshot.
	if e := m.election(candidate, r.term); !e.stood {
		e.stood = true
		e.last = r.prev
		candidate.oldestVoteReceived = 0
	} else if e.last.olderThan(r.prev) {
		e.last = r.prev
	}
}

// voteReturned records that a reply to a request for a vote has reached the candidate.
func (m *Monitor) voteReturned(id callID) {
	id.copy = 0
	if c := m.votesInFlight[id]; c != nil && id.from == c.from.name {
		c.from.oldestVoteReceived = min(cmp.Or(c.from.oldestVoteReceived, c.term), c.term)
	}
	delete(m.votesInFlight, id)
}

func (s *server) voteRequestArrived(c *call) {
	key := candidacy{c.from, c.term}
	if _, ok := s.askedAt[key]; !ok {
		s.askedAt[key] = s.writes
	}
}

// granted checks a vote: Figure 2, RequestVote RPC.
func (m *Monitor) granted(c *call) {
	s, earlier := c.to, c.to.votes[c.term]
	if m.unread[voteRequests] || earlier == c.from || m.leaderOf(c.term) == c.from {
		return // this vote changes nothing
	}
	switch {
	case c.term < c.promisedTerm:
		m.broke(s, property.OldTermsAreRefused, trace.KindReplied, contract.FactVoteForOldTerm,
			"%s grants %s its vote in term %d, after it has been in term %d.",
			s, c.from, c.term, c.promisedTerm)
	case earlier != nil && c.term < c.repliedTerm: // so votedFor is rightly that of another term
		m.broke(s, property.OldTermsAreRefused, trace.KindReplied, contract.FactVoteForOldTerm,
			"%s grants %s its vote in term %d, after it has sent a reply of term %d.",
			s, c.from, c.term, c.repliedTerm)
	case earlier != nil:
		m.votedTwice(s, trace.KindReplied, c.term, c.from)
	case m.sawSave && s.writes == s.askedAt[candidacy{c.from, c.term}] &&
		!m.diskMayNameCandidate(c):
		m.broke(s, property.VoteIsSaved, trace.KindReplied, contract.FactVoteNotSaved,
			"%s grants %s its vote in term %d, but has saved nothing new since it was asked. "+
				"After a crash it could vote again in that term.", s, c.from, c.term)
	case m.isBehind(c.prev, c.mustKeep) && m.isBehind(c.prev, s.mustKeep):
		m.broke(s, property.OnlyCompleteLogIsElected, trace.KindReplied,
			contract.FactVoteForWorseLog,
			"%s votes for %s, whose request says that its log ends with %v. But the voter has "+
				"acknowledged or committed %v, so its own log should be more up to date.",
			s, c.from, c.prev, s.mustKeep)
	}
	s.vote(c.term, c.from)
}

// diskMayNameCandidate reports whether votedFor on a voter's disk may name the candidate without a
// new write. That happens if the voter stores its leader in votedFor, or does not clear it in a
// new term. Both can cost elections, but are safe.
func (m *Monitor) diskMayNameCandidate(c *call) bool {
	for _, o := range m.open { // the voter may have crashed before its reply
		if o.kind == requestVote && o.from == c.from && o.to == c.to && o.term < c.term {
			return true
		}
	}
	return c.to.votedFor == c.from || c.to.leader == c.from
}

func (s *server) vote(term int, candidate *server) {
	s.votes[term] = candidate
	s.promisedTerm = max(s.promisedTerm, term)
	s.votedFor, s.votedIn[term] = candidate, s.incarnation
}

// votedTwice reports a second vote in a term. A restart in between need not be the cause, so its
// finding is only a sign. Package evidence looks at votedFor to tell.
func (m *Monitor) votedTwice(s *server, event string, term int, candidate *server) {
	if s.votedIn[term] == s.incarnation {
		m.broke(s, property.OneVotePerTerm, event, contract.FactVotedTwice,
			"%s has voted for both %s and %s in term %d.",
			s, s.votes[term], candidate, term)
		return
	}
	m.broke(s, property.OneVotePerTerm, event, contract.FactVoteLostInCrash,
		"%s has voted for both %s and %s in term %d, with a restart in between.",
		s, s.votes[term], candidate, term)
}

// isBehind reports whether a candidate's log, by the last entry that it names, is certainly less
// up to date than any log that has the entry e.
func (m *Monitor) isBehind(last, e entry) bool {
	if m.unread[voteLogs] || m.unread[entries] || e.term == 0 {
		return false
	}
	// Requests for votes may count indices differently from AppendEntries. Then convert the index,
	// and add one for the benefit of the doubt.
	if m.emptyLog != m.origin {
		last.index += m.origin - m.emptyLog + 1
	}
	return last.olderThan(e)
}

// elected checks a server that sends its first request as the leader of a term.
func (m *Monitor) elected(s *server, r *request) {
	if m.unread[voteRequests] || !m.anyStood {
		return
	}
	e := m.election(s, r.term)
	e.voters[s] = true
	switch n, old := len(e.voters), s.oldestVoteReceived; {
	case n >= m.majority():
	case r.kind == installSnapshot && !e.stood:
		m.broke(s, property.OnlyLeaderInstalls, trace.KindSent, contract.FactLedWithoutElection,
			"%s sends %s in term %d, in which it has not stood for election.", s, r.method, r.term)
	case r.kind == installSnapshot:
		m.broke(s, property.OnlyLeaderInstalls, trace.KindSent, contract.Fact{},
			"%s sends %s in term %d, but has at most %d of %d votes in that term.",
			s, r.method, r.term, n, len(m.servers))
	case old != 0 && old < r.term && (e.stood || m.leaderOf(old) != s):
		m.broke(s, property.ElectedByMajority, trace.KindSent, contract.FactElectedByOldVotes,
			"%s sends %s as the leader of term %d, but has at most %d of %d votes in that term. "+
				"Since it last stood for election, it has received a vote for term %d.",
			s, r.method, r.term, n, len(m.servers), old)
	case !e.stood:
		m.broke(s, property.ElectedByMajority, trace.KindSent, contract.FactLedWithoutElection,
			"%s sends %s as the leader of term %d, in which it has not stood for election.",
			s, r.method, r.term)
	default:
		m.broke(s, property.ElectedByMajority, trace.KindSent, contract.FactElectedByMinority,
			"%s sends %s as the leader of term %d, but has at most %d of %d votes in that term.",
			s, r.method, r.term, n, len(m.servers))
	}
	if other := s.votes[r.term]; other != nil && other != s {
		m.votedTwice(s, trace.KindSent, r.term, s)
	}
	if c := s.followed; m.sawSave && c != nil && c.term < r.term && c.writes == s.writes {
		m.broke(s, property.VoteIsSaved, trace.KindSent, contract.FactVoteNotSaved,
			"%s leads term %d with its own vote, but has saved nothing new since term %d. After "+
				"a crash it could vote again in term %d.", s, r.term, c.term, r.term)
	}
	s.vote(r.term, s)
	if e.stood && m.committedBy < r.term && m.lacksCommitted(e.last) {
		m.broke(s, property.LeaderCompleteness, trace.KindSent, contract.Fact{},
			"%s leads term %d, and its requests for votes said that its log ends with %v. Such "+
				"a log lacks %v, which the leader of term %d has committed.",
			s, r.term, e.last, m.committed, m.committedBy)
	}
}

// lacksCommitted reports whether a candidate's log certainly lacks a committed entry.
func (m *Monitor) lacksCommitted(last entry) bool {
	if m.unread[voteLogs] || m.unread[entries] || m.committed.term == 0 {
		return false
	}
	// If the log's last term is later than the committed entry's, the log has that entry only if
	// the part before that term does.
	before, known := m.tree[last.term]
	return m.isBehind(last, m.committed) ||
		(last.term > m.committed.term && known && m.tree.excludes(before, m.committed))
}
