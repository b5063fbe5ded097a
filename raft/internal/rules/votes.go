package rules

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/internal/property"
	"6.824/raft/rafttest/names"
)

// This file checks a server that grants a vote (Figure 2, RequestVote RPC).

// A voterState holds a server's part in elections.
type voterState struct {
	promisedTerm int          // see [Monitor.PromisedTerm]
	repliedTerm  int          // the highest term in the server's replies since its last start
	votes        map[int]vote // the server's votes, keyed by term
	votedFor     *server      // the latest candidate that the server has not refused

	// writesWhenAsked has, for each candidacy, how many disk writes the server had made when the
	// first request for its vote arrived.
	writesWhenAsked map[candidacy]int
	// lastAcceptedAppend is the latest AppendEntries that the server has accepted, or nil. When
	// that request arrived, the server was not in a later term than the request.
	lastAcceptedAppend *call
	// oldestVoteReceived is the earliest term of the votes that have reached the server since it
	// last stood for election, or 0 if none has.
	oldestVoteReceived int
}

// A vote is a server's vote in one term.
type vote struct {
	candidate   *server
	incarnation int // the voter's incarnation when it voted
}

func newVoterState() voterState {
	return voterState{votes: map[int]vote{}, writesWhenAsked: map[candidacy]int{}}
}

// PromisedTerm returns the latest term in which a server has voted, led or acknowledged entries.
// Other servers rely on that term, so the server must never be in an earlier term again.
// PromisedTerm returns 0 once the monitor has stopped.
func (m *Monitor) PromisedTerm(name string) int {
	if m.stopped.Load() {
		return 0
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.servers[name].promisedTerm
}

// recordVoteRequest records that a RequestVote has reached the server.
func (s *server) recordVoteRequest(c *call) {
	key := candidacy{candidate: c.from, term: c.term}
	if _, ok := s.writesWhenAsked[key]; !ok {
		s.writesWhenAsked[key] = s.writes
	}
}

// recordVote records that the server has voted for a candidate, which may be the server itself.
func (s *server) recordVote(term int, candidate *server) {
	s.votes[term] = vote{candidate: candidate, incarnation: s.incarnation}
	s.promisedTerm = max(s.promisedTerm, term)
	s.votedFor = candidate
}

// checkVoteReply checks a reply to RequestVote that is not a clear refusal. An unclear reply
// counts as a vote for the candidate, but does not bind the voter.
func (m *Monitor) checkVoteReply(c *call, r reply) {
	m.campaignOf(c.from, c.term).possibleVoters[c.to] = true
	if r.answer != answerUnknown {
		m.countCoverage(contract.GrantedVotes, r.answer == answerYes)
	}

	if r.accepts(c.term) {
		m.votesInFlight[c.id.original()] = c
		isRepeated := c.to.votes[c.term].candidate == c.from
		hasAlreadyWon := m.leaderOf(c.term) == c.from
		if !m.unreadable[inputVoteRequests] && !isRepeated && !hasAlreadyWon {
			m.checkNewVote(c)
			c.to.recordVote(c.term, c.from)
		}
	}
	c.to.votedFor = c.from
}

// checkNewVote checks that the receiver of c was allowed to grant its vote, and has saved the
// vote.
func (m *Monitor) checkNewVote(c *call) {
	voter := c.to
	_, hasVoted := voter.votes[c.term]
	violate := func(check sim.Check, fact contract.Fact, what contract.Message) {
		m.violate(voter,
			violation{check: check, fact: fact, what: what, eventKind: trace.KindReplied})
	}

	switch {
	case c.term < c.onArrival.promisedTerm:
		violate(property.OldTermsAreRefused, contract.FactVoteForOldTerm, contract.Say(
			"%s grants %s its vote in term %d, after it has been in term %d.",
			voter, c.from, c.term, c.onArrival.promisedTerm))

	case hasVoted && c.term < c.onArrival.repliedTerm:
		// This is a second vote, too. But the voter was right to clear votedFor in the later term,
		// so its mistake is that it has not refused the old term.
		violate(property.OldTermsAreRefused, contract.FactVoteForOldTerm, contract.Say(
			"%s grants %s its vote in term %d, after it has sent a reply of term %d.",
			voter, c.from, c.term, c.onArrival.repliedTerm))

	case hasVoted:
		m.violateOneVotePerTerm(voter, c.from, c.term, trace.KindReplied)

	case m.isVoteUnsaved(c):
		violate(property.VoteIsSaved, contract.FactVoteNotSaved, contract.Say(
			"%s grants %s its vote in term %d, but has saved nothing new since it was asked. "+
				"After a crash it could vote again in that term.", voter, c.from, c.term))

	case m.isCandidateBehind(c.candidateLast, c.onArrival.mustKeep) &&
		m.isCandidateBehind(c.candidateLast, voter.mustKeep):
		violate(property.OnlyCompleteLogIsElected, contract.FactVoteForWorseLog, contract.Say(
			"%s votes for %s, whose request says that its log ends with %v. But the voter has "+
				"acknowledged or committed %v, so its own log should be more up to date.",
			voter, c.from, c.candidateLast, voter.mustKeep))
	}
}

// isVoteUnsaved reports whether the vote that answers c is certainly not on the voter's disk.
func (m *Monitor) isVoteUnsaved(c *call) bool {
	voter := c.to
	writesWhenAsked := voter.writesWhenAsked[candidacy{candidate: c.from, term: c.term}]
	if !m.sawSave || voter.writes != writesWhenAsked {
		return false
	}

	// The saved votedFor may name the candidate without a new write: if the voter stores its
	// leader in votedFor, or does not clear votedFor in a new term. Both can cost elections, but
	// are safe.
	if voter.votedFor == c.from || voter.leader == c.from {
		return false
	}
	// The voter may also have saved an earlier vote for the candidate, and never replied.
	for _, open := range m.openCalls {
		isSameLink := open.from == c.from && open.to == voter
		if isSameLink && open.kind == names.VoteRPC && open.term < c.term {
			return false
		}
	}
	return true
}

// violateOneVotePerTerm records that a voter has voted for a second candidate in a term.
func (m *Monitor) violateOneVotePerTerm(voter, second *server, term int, eventKind string) {
	first := voter.votes[term]
	restarted := first.incarnation != voter.incarnation
	fact := contract.FactVotedTwice
	if restarted {
		// The restart need not be the cause. The hints confirm it by the values of votedFor.
		fact = contract.FactVoteLostInCrash
	}
	m.violate(voter, violation{
		check:     property.OneVotePerTerm,
		fact:      fact,
		eventKind: eventKind,
		what: property.VotedTwice(voter.name, first.candidate.name, second.name, term,
			restarted),
	})
}

// isCandidateBehind reports whether a candidate's log, which ends with candidateLast, is certainly
// less up to date than any log that has the entry e.
func (m *Monitor) isCandidateBehind(candidateLast, e entry) bool {
	if m.unreadable[inputCandidateLogs] || m.unreadable[inputEntries] || e.term == 0 {
		return false
	}
	// RequestVote may count indices differently from AppendEntries. If so, convert the index, and
	// add one for the benefit of the doubt.
	if m.emptyLogIndex != m.origin {
		candidateLast.index += m.origin - m.emptyLogIndex + 1
	}
	return candidateLast.olderThan(e)
}
