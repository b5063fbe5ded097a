package evidence

// examineCandidacies looks for mistakes in how the server requests and counts votes (Raft paper,
// §5.2).
func (s *serverHistory) examineCandidacies() {
	voteRequests := s.firstVoteRequests()
	leaderRequests := indexByTerm(s.firstLeaderRequests())
	for i, voteRequest := range voteRequests {
		s.examineVoteRequest(voteRequest)

		_, becameLeader := leaderRequests[voteRequest.term]
		if !becameLeader && i+1 < len(voteRequests) {
			s.examineLostElection(voteRequest, voteRequests[i+1])
		}
	}
}

// examineVoteRequest adds a finding if the server sent a RequestVote without voting for itself, or
// with the wrong LastLogTerm.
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

// examineLostElection adds a finding if a candidate received a majority of the votes, but started
// another election instead of becoming leader. voteRequest and nextVoteRequest are its first
// requests in the two elections.
func (s *serverHistory) examineLostElection(voteRequest, nextVoteRequest *rpc) {
	if s.hasUnknownRPCs {
		return // an unrecognized RPC may have been this server's heartbeat as leader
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

// countVotes returns bounds on the number of votes, including its own, that the candidate received
// between sending voteRequest and untilEvent. atLeast counts the replies known to grant a vote.
// atMost also counts the replies whose outcome is uncertain.
func (s *serverHistory) countVotes(voteRequest *rpc, untilEvent int) (atLeast, atMost int) {
	certainVoters := map[*serverHistory]bool{s: true}
	possibleVoters := map[*serverHistory]bool{s: true}
	for _, msg := range s.arrivalsBetween(voteRequest.sendEvent, untilEvent) {
		if msg.from != s || !msg.isVoteRequest() || msg.term != voteRequest.term {
			continue
		}
		if msg.isAccepted {
			certainVoters[msg.to] = true
		}
		if msg.mayBeAccepted() {
			possibleVoters[msg.to] = true
		}
	}
	return len(certainVoters), len(possibleVoters)
}
