package evidence

import (
	"math"
	"slices"
)

// A leadership replays the replies that a leader received in one term, to compare them with the
// leader's matchIndex and commitIndex.
type leadership struct {
	leader *serverHistory
	term   int

	confirmedIndex  map[int]int // highest index that each follower, by ID, may have acknowledged
	hasUnclearReply bool        // whether confirmedIndex includes a reply of uncertain outcome
	lastArrival     arrival     // the last message replayed; the zero value before the first one
}

// examineLeaderships looks for mistakes in each term in which the server was a candidate. If the
// server won, it checks how the server counted acknowledgments. Otherwise it checks that the
// server did not act as leader.
func (s *serverHistory) examineLeaderships() {
	voteRequests := indexByTerm(s.firstVoteRequests())
	leaderships := map[int]*leadership{}
	for _, call := range s.firstLeaderRequests() {
		term := call.term
		leaderships[term] = &leadership{leader: s, term: term, confirmedIndex: map[int]int{}}
	}

	for before, after := range s.stateChanges() {
		voteRequest := voteRequests[after.term]
		if voteRequest == nil || before.term != after.term || after.event < voteRequest.sendEvent {
			continue
		}
		arrivals := s.arrivalsBetween(before.event, after.event)
		if slices.ContainsFunc(arrivals, s.isRequestFromLeader) {
			continue // another leader may have caused the change
		}

		if l := leaderships[after.term]; l != nil {
			l.examineChange(before, after)
		} else {
			s.examineCandidateAppend(voteRequest, before, after)
		}
	}
}

// examineCandidateAppend adds a finding if a candidate appended an entry of its own term without
// being elected. voteRequest is its first RequestVote of that term.
func (s *serverHistory) examineCandidateAppend(voteRequest *rpc, before, after serverState) {
	hasNewEntry := after.lastIndex > before.lastIndex &&
		after.termAt(after.lastIndex) == after.term
	if !hasNewEntry || s.hasUnknownRPCs {
		return
	}
	for _, msg := range s.arrivalsBetween(0, after.event) {
		if s.isRequestFromLeader(msg) && msg.term == after.term {
			return // the entry may be from the term's real leader
		}
	}
	if _, possibleVotes := s.countVotes(voteRequest, after.event); !s.isMajority(possibleVotes) {
		s.addFinding(factAppendedWithoutLeading, after.event,
			"%s appended an entry of term %d without a majority of that term's votes",
			s, after.term)
	}
}

// examineChange checks matchIndex and commitIndex after a change of the leader's state. Changes
// must be passed in order.
func (l *leadership) examineChange(before, after serverState) {
	l.replayRepliesUntil(after.event)
	if l.canCheckMatchIndex(before, after) {
		isJustified := l.examineMatchIndex(before, after)
		if !isJustified {
			return
		}
	}
	// If commitIndex did not advance, check whether it should have.
	if after.commitIndex <= max(before.commitIndex, after.snapshotIndex) {
		l.examineMissedCommit(after)
	}
}

// replayRepliesUntil updates confirmedIndex with the replies that arrived up to an event.
func (l *leadership) replayRepliesUntil(event int) {
	for _, msg := range l.leader.arrivalsBetween(l.lastArrival.event+1, event) {
		l.lastArrival = msg
		isReplyInTerm := msg.from == l.leader && msg.isLeaderRequest() && msg.term == l.term
		if !isReplyInTerm || !msg.mayBeAccepted() {
			continue
		}

		if !msg.isAccepted || !known(msg.lastIndex) {
			l.hasUnclearReply = true
		}
		confirmed := msg.lastIndex
		if !known(confirmed) {
			confirmed = math.MaxInt // the follower may have confirmed any index
		}
		follower := msg.to.id()
		l.confirmedIndex[follower] = max(l.confirmedIndex[follower], confirmed)
	}
}

// canCheckMatchIndex reports whether the new matchIndex can be checked against the replayed
// replies. It cannot if some RPCs were not recognized, or while the server is still being elected
// or is initializing matchIndex.
func (l *leadership) canCheckMatchIndex(before, after serverState) bool {
	if l.leader.hasUnknownRPCs || len(after.matchIndex) != len(before.matchIndex) {
		return false
	}
	followsVote := l.lastArrival.rpc != nil && l.lastArrival.isVoteRequest()
	hasMadeProgress := len(l.confirmedIndex) > 0 || after.commitIndex != before.commitIndex
	return hasMadeProgress || !followsVote
}

// examineMatchIndex reports whether matchIndex is consistent with the followers' replies. If not,
// it also adds a finding.
func (l *leadership) examineMatchIndex(before, after serverState) bool {
	s := l.leader
	for follower, match := range after.matchIndex {
		confirmed := l.confirmedIndex[follower]
		if follower == s.id() || match <= confirmed {
			continue
		}
		if match > before.matchIndex[follower] && l.lastArrivalIsStaleReply(follower) {
			s.addFinding(factOldReplyCounted, after.event,
				"%s, leader of term %d, raised matchIndex[%d] to %d after a reply to its "+
					"request of term %d", s, l.term, follower, match, l.lastArrival.term)
			return false
		}
		// A wrong matchIndex at or below commitIndex can't commit anything. One that is too high
		// by one may be right, since some code stores the number of matching entries there.
		if match > max(before.commitIndex, confirmed+1) && len(l.confirmedIndex) > 0 {
			s.addFinding(factMatchBeyondReplies, after.event,
				"%s had matchIndex[%d] = %d, but in term %d that server had confirmed only %d",
				s, follower, match, l.term, confirmed)
			return false
		}
	}
	return true
}

// lastArrivalIsStaleReply reports whether the last arrival is a follower's reply to a request that
// the server sent as the leader of an earlier term.
func (l *leadership) lastArrivalIsStaleReply(follower int) bool {
	last := l.lastArrival
	return last.rpc != nil && last.isLeaderRequest() && last.term < l.term &&
		last.to.id() == follower
}

// examineMissedCommit adds a finding if the last log entry in state is from the leader's term and
// was replicated on a majority, but was still uncommitted when the run ended.
func (l *leadership) examineMissedCommit(state serverState) {
	s := l.leader
	copies := 1 // the leader's own copy of the entry
	for _, confirmed := range l.confirmedIndex {
		if confirmed >= state.lastIndex {
			copies++
		}
	}
	if !s.isMajority(copies) || l.hasUnclearReply || state.termAt(state.lastIndex) != l.term {
		return
	}

	final := s.stateAfter(s.lastEvent())
	neverCommitted := known(final.commitIndex) && final.commitIndex < state.lastIndex
	if neverCommitted && final.term == l.term && s.gracePeriodHasPassed(state.event) {
		s.addFinding(factMajorityNotEnough, state.event,
			"%s had replies by which %d of %d servers had entry %d of its term, and did not "+
				"commit it", s, copies, s.clusterSize, state.lastIndex)
	}
}
