package evidence

// examineCandidacies looks for mistakes in how the server asks for votes and counts them (§5.2).
func (s *serverHistory) examineCandidacies() {
	voteRequests := s.firstVoteRequests()
	leaderRequests := indexByTerm(s.firstLeaderRequests())
	for i, voteRequest := range voteRequests {
		s.examineVoteRequest(voteRequest)

		_, hasLed := leaderRequests[voteRequest.term]
		if !hasLed && i+1 < len(voteRequests) {
			s.examineLostElection(voteRequest, voteRequests[i+1])
		}
	}
}

// examineVoteRequest compares a RequestVote with the state in which the server has sent it.
func (s *serverHistory) examineVoteRequest(call *rpc) {
	state := s.stateAfter(call.sendEvent)
	if state.term != call.term {
		return
	}
	if known(state.votedFor) && state.votedFor < 0 {
		s.addFinding(factStoodWithoutOwnVote, call.sendEvent,
			"%s stood for election in term %d, and votedFor stayed empty", s, call.term)
	}

	actualTerm := state.termAt(call.logIndex)
	isMisstated := known(actualTerm, call.logTerm) && actualTerm != call.logTerm
	if isMisstated && s.isUndisturbedAt(call.sendEvent) {
		s.addFinding(factLastTermMisstated, call.sendEvent,
			"%s asked for votes with the last log term %d, but its entry %d is of term %d",
			s, call.logTerm, call.logIndex, actualTerm)
	}
}

// examineLostElection looks for a candidate that had a majority, and yet stood for election again
// instead of leading. The arguments are its first requests of the two elections.
func (s *serverHistory) examineLostElection(voteRequest, nextVoteRequest *rpc) {
	if s.hasUnknownRPCs {
		return // the server may have led, with heartbeats that were not recognized
	}
	end := nextVoteRequest.sendEvent
	if nextVoteRequest.term != voteRequest.term+1 || !s.isUndisturbed(voteRequest.sendEvent, end) {
		return // a later term, a crash or a delay may have ended the election
	}
	if votes, _ := s.countVotes(voteRequest, end); s.isMajority(votes) {
		s.addFinding(factMajorityNotEnough, end,
			"%s received %d of %d votes in term %d, and sent nothing as its leader",
			s, votes, s.clusterSize, voteRequest.term)
	}
}

// countVotes counts the votes that have reached a candidate between its first request of a term and
// an event, its own vote included. The upper bound adds the replies that can't be read for certain.
func (s *serverHistory) countVotes(voteRequest *rpc, untilEvent int) (atLeast, atMost int) {
	certainVoters := map[*serverHistory]bool{s: true}
	possibleVoters := map[*serverHistory]bool{s: true}
	for _, a := range s.arrivalsBetween(voteRequest.sendEvent, untilEvent) {
		if a.from != s || !a.isVoteRequest() || a.term != voteRequest.term {
			continue
		}
		if a.isAccepted {
			certainVoters[a.to] = true
		}
		if a.mayBeAccepted() {
			possibleVoters[a.to] = true
		}
	}
	return len(certainVoters), len(possibleVoters)
}
