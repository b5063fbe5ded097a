package rules

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/internal/property"
	"6.824/raft/rafttest/names"
)

// This file checks that a server which acts as a leader has won an election (§5.2, §5.4.1).

// An electionHistory holds what the monitor knows about the elections of a cluster.
type electionHistory struct {
	campaigns      map[candidacy]*campaign
	votesInFlight  map[callID]*call // the granted requests whose reply has not arrived yet
	sawVoteRequest bool             // some server has sent a RequestVote
	// emptyLogIndex is the LastLogIndex by which this implementation describes an empty log,
	// usually 0 or -1. It is taken from the run's first RequestVote.
	emptyLogIndex int
}

// A candidacy identifies a campaign.
type candidacy struct {
	candidate *server
	term      int
}

// A campaign is the attempt of one candidate to win one term.
type campaign struct {
	hasBegun       bool             // the candidate has sent a RequestVote
	lastEntry      entry            // the most up-to-date last entry in the candidate's requests
	possibleVoters map[*server]bool // the servers that have replied with anything but a clear no
}

func newElectionHistory() electionHistory {
	return electionHistory{campaigns: map[candidacy]*campaign{}, votesInFlight: map[callID]*call{}}
}

// campaignOf returns the record of a campaign, which it creates if necessary.
func (m *Monitor) campaignOf(candidate *server, term int) *campaign {
	key := candidacy{candidate: candidate, term: term}
	if m.campaigns[key] == nil {
		m.campaigns[key] = &campaign{possibleVoters: map[*server]bool{}}
	}
	return m.campaigns[key]
}

// recordCandidacy records that a server sends a RequestVote. The request promises nothing yet: a
// candidate may save its term later, or give up and vote for a rival.
func (m *Monitor) recordCandidacy(candidate *server, r *request) {
	if !m.sawVoteRequest && r.candidateLast.term <= 0 {
		m.emptyLogIndex = r.candidateLast.index
	}
	m.sawVoteRequest = true

	campaign := m.campaignOf(candidate, r.term)
	if !campaign.hasBegun {
		campaign.hasBegun = true
		campaign.lastEntry = r.candidateLast
		candidate.oldestVoteReceived = 0
	}
	// A candidate's log can still grow, by a snapshot that waited for CondInstallSnapshot.
	if campaign.lastEntry.olderThan(r.candidateLast) {
		campaign.lastEntry = r.candidateLast
	}
}

// recordVoteArrival records that the reply to a RequestVote has reached the caller.
func (m *Monitor) recordVoteArrival(id callID) {
	c := m.votesInFlight[id.original()]
	if c == nil {
		return
	}
	delete(m.votesInFlight, id.original())

	candidate := c.from
	if id.from != candidate.name {
		return // the scenario has asked in the candidate's name, and gets the reply
	}
	if candidate.oldestVoteReceived == 0 || c.term < candidate.oldestVoteReceived {
		candidate.oldestVoteReceived = c.term
	}
}

// checkNewLeader checks a server that sends r, its first request as the leader of a term.
func (m *Monitor) checkNewLeader(s *server, r *request) {
	if m.unreadable[inputVoteRequests] || !m.sawVoteRequest {
		return
	}
	campaign := m.campaignOf(s, r.term)
	campaign.possibleVoters[s] = true
	if len(campaign.possibleVoters) < m.majority() {
		m.violate(s, m.unelectedLeaderViolation(s, r, campaign))
	}

	m.checkOwnVote(s, r.term)
	s.recordVote(r.term, s)

	if campaign.hasBegun && m.committedInTerm < r.term && m.lacksCommitted(campaign.lastEntry) {
		m.violate(s, violation{
			check:     property.LeaderCompleteness,
			eventKind: trace.KindSent,
			what: contract.Say("%s Its requests for votes said that its log ends with %v.",
				m.describeIncompleteLeader(s, r.term), campaign.lastEntry),
		})
	}
}

// unelectedLeaderViolation returns the most specific violation for a server that sends a leader's
// request without the votes of a majority.
func (m *Monitor) unelectedLeaderViolation(s *server, r *request, campaign *campaign) violation {
	votes := len(campaign.possibleVoters)
	tooFewVotes := property.LeadsWithoutMajority(s.name, r.term,
		property.ServerCount(votes, len(m.servers)))
	oldTerm := s.oldestVoteReceived
	gotOldVote := oldTerm != 0 && oldTerm < r.term
	// A leader that fails to step down in a new term has old votes, too, but has not miscounted.
	keptLeading := !campaign.hasBegun && m.leaderOf(oldTerm) == s

	v := violation{check: property.ElectedByMajority, eventKind: trace.KindSent}
	switch {
	case r.kind == names.SnapshotRPC && !campaign.hasBegun:
		v.check = property.OnlyLeaderInstalls
		v.fact = contract.FactLedWithoutElection
		v.what = contract.Say("%s sends %s in term %d, in which it has not stood for election.",
			s, r.method, r.term)

	case r.kind == names.SnapshotRPC:
		v.check = property.OnlyLeaderInstalls
		v.what = contract.Say(
			"%s sends %s in term %d, but has at most %d of %d votes in that term.",
			s, r.method, r.term, votes, len(m.servers))

	case gotOldVote && !keptLeading:
		v.fact = contract.FactElectedByOldVotes
		v.what = contract.Say(
			"%s Since it last stood for election, it has received a vote for term %d.",
			tooFewVotes, oldTerm)

	case !campaign.hasBegun:
		v.fact = contract.FactLedWithoutElection
		v.what = contract.Say(
			"%s sends %s as the leader of term %d, in which it has not stood for election.",
			s, r.method, r.term)

	default:
		v.fact = contract.FactElectedByMinority
		v.what = tooFewVotes
	}
	return v
}

// checkOwnVote checks that a new leader's vote for itself is its only vote in the term, and saved.
func (m *Monitor) checkOwnVote(s *server, term int) {
	if earlier, hasVoted := s.votes[term]; hasVoted && earlier.candidate != s {
		m.violateOneVotePerTerm(s, s, term, trace.KindSent)
	}

	// If the server has followed a leader of an earlier term, it must have saved its vote since.
	accepted := s.lastAcceptedAppend
	if !m.sawSave || accepted == nil {
		return
	}
	if accepted.term < term && accepted.onArrival.writes == s.writes {
		m.violate(s, violation{
			check:     property.VoteIsSaved,
			fact:      contract.FactVoteNotSaved,
			eventKind: trace.KindSent,
			what: contract.Say(
				"%s leads term %d with its own vote, but has saved nothing new since term %d. "+
					"After a crash it could vote again in term %d.", s, term, accepted.term, term),
		})
	}
}

// lacksCommitted reports whether a candidate's log, which ends with last, certainly lacks the last
// committed entry.
func (m *Monitor) lacksCommitted(last entry) bool {
	if m.unreadable[inputCandidateLogs] || m.unreadable[inputEntries] || m.committed.term == 0 {
		return false
	}
	if m.isCandidateBehind(last, m.committed) {
		return true
	}
	// A log that ends in a later term must have the committed entry before that term begins.
	parent, known := m.tree[last.term]
	return known && last.term > m.committed.term && m.tree.excludes(parent, m.committed)
}

// describeIncompleteLeader says that s leads a term without the last committed entry.
func (m *Monitor) describeIncompleteLeader(s *server, term int) contract.Message {
	return property.LeaderLacksEntry(s.name, term, m.committed.Message(), m.committedInTerm)
}
