package evidence

import (
	"strings"

	"6.824/labrpc/labtest/contract"
)

// examineVotes looks for mistakes in how the server grants, refuses and remembers votes.
func (s *serverHistory) examineVotes() {
	// firstVotes maps a term to the call in which the server cast its vote: its own RequestVote,
	// or else the first request that it granted.
	firstVotes := indexByTerm(s.firstVoteRequests())
	for _, call := range s.incoming {
		if !call.isVoteRequest() {
			continue
		}
		firstVote, hasVoted := firstVotes[call.term]
		switch {
		case call.isAccepted && hasVoted:
			s.examineSecondVote(call, firstVote)
		case call.isAccepted:
			firstVotes[call.term] = call
		case call.isRefused && !hasVoted:
			s.examineRefusedVote(call)
		}
	}

	for before, after := range s.stateChanges() {
		isSameTerm := known(before.term) && before.term == after.term
		if isSameTerm && before.votedFor >= 0 && after.votedFor < 0 {
			s.addFinding(factVoteClearedInTerm, after.event,
				"%s cleared votedFor while it stayed in term %d", s, after.term)
		}
	}
}

// examineSecondVote adds a finding if the server granted call after voting for a different
// candidate in firstVote, in the same term. The value of votedFor shows whether the server ignored
// its first vote or lost it in a crash.
func (s *serverHistory) examineSecondVote(call, firstVote *rpc) {
	firstVoteEvent := firstVote.replyEvent
	if firstVote.from == s {
		firstVoteEvent = firstVote.sendEvent
		if firstVoteEvent > call.deliverEvent {
			return // the server became a candidate only afterwards
		}
	}
	original := s.stateAfter(firstVoteEvent)
	if original.term != call.term || original.votedFor < 0 {
		return // the recorded state does not show the first vote
	}
	before, after := s.statesAround(call)
	if before.term != call.term || !known(before.votedFor) {
		return
	}
	if after.votedFor == original.votedFor {
		return // a server may repeat its vote
	}

	hasRestarted := s.epochAt(firstVoteEvent) != s.epochAt(call.deliverEvent)
	if before.votedFor == original.votedFor {
		s.addFinding(contract.FactVotedTwice, call.deliverEvent,
			"%s granted a vote in term %d, although votedFor was still %d from its earlier vote "+
				"in that term", s, call.term, original.votedFor)
	} else if hasRestarted {
		s.addFinding(contract.FactVoteLostInCrash, call.deliverEvent,
			"%s had votedFor = %d in term %d, and %d in the same term after a restart",
			s, original.votedFor, call.term, before.votedFor)
	}
}

// examineRefusedVote adds a finding if the server refused a vote without a valid reason. It
// considers only requests that moved the server to a new term, where the only valid reason is that
// the candidate's log is behind.
func (s *serverHistory) examineRefusedVote(call *rpc) {
	before, after := s.statesAround(call)
	enteredNewTerm := before.term < call.term && after.term == call.term
	if !enteredNewTerm {
		return
	}
	isBehind, logsAreKnown := isCandidateBehind(call, before)
	if isBehind {
		return
	}

	// When a test impersonates the candidate raft/1, the sender is named "client as raft/1".
	candidate := strings.TrimPrefix(call.from.name, "client as ")
	switch {
	case after.votedFor >= 0 && after.votedFor == before.votedFor:
		s.addFinding(factVoteKeptInNewTerm, call.replyEvent,
			"%s refused %s its vote in the new term %d, and votedFor was still %d, from term %d",
			s, candidate, call.term, after.votedFor, before.term)
	case logsAreKnown && known(after.votedFor):
		s.addFinding(factNoVoteForGoodLog, call.replyEvent,
			"%s refused %s its vote in the new term %d, though the candidate's log was at least "+
				"as up to date as its own", s, candidate, call.term)
	}
}

// isCandidateBehind reports whether the log in a RequestVote is less up to date than the voter's
// (Raft paper, §5.4.1). If the trace lacks the data to compare the logs, both isBehind and ok are
// false.
func isCandidateBehind(call *rpc, voter serverState) (isBehind, ok bool) {
	if voter.lastIndex == 0 {
		return false, true
	}
	voterLastTerm := voter.termAt(voter.lastIndex)
	if !known(voterLastTerm, call.logIndex, call.logTerm) {
		return false, false
	}
	if call.logTerm != voterLastTerm {
		return call.logTerm < voterLastTerm, true
	}
	return call.logIndex < voter.lastIndex, true
}
