package evidence

import (
	"slices"
	"time"
)

// Any sensible election timeout lies between these bounds.
const (
	minElectionTimeout = 110 * time.Millisecond
	maxElectionTimeout = 2 * time.Second
)

// timeoutSampleSize is how many election timeouts must be equal to rule out a coincidence.
const timeoutSampleSize = 5

// examineElectionTimeouts looks for election timeouts that are not random (Raft paper, §5.2), or
// that expire although the server has a live leader.
func (s *serverHistory) examineElectionTimeouts() {
	var timeouts []time.Duration // the times between candidacies in consecutive terms
	var previous *rpc
	for _, voteRequest := range s.firstVoteRequests() {
		previousEvent := 0
		if previous != nil {
			previousEvent = previous.sendEvent
			if previous.term == voteRequest.term-1 {
				timeouts = append(timeouts, s.timeBetween(previousEvent, voteRequest.sendEvent))
			}
		}
		previous = voteRequest

		isSample := len(timeouts) == timeoutSampleSize
		allEqual := isSample && slices.Min(timeouts) == slices.Max(timeouts)
		if allEqual && s.hasRival(voteRequest.term) {
			s.addFinding(factTimeoutsAllEqual, voteRequest.sendEvent,
				"%s stood for election again after %v, %d times", s, timeouts[0], len(timeouts))
		}
		// Find the last heartbeat of the previous term.
		arrivals := s.arrivalsBetween(previousEvent, voteRequest.sendEvent)
		for _, msg := range slices.Backward(arrivals) {
			if s.isRequestFromLeader(msg) && msg.term == voteRequest.term-1 {
				s.examineTimeoutAfterHeartbeat(msg.rpc, voteRequest)
				break
			}
		}
	}
}

// examineTimeoutAfterHeartbeat adds a finding if the server started an election too soon after a
// heartbeat, or because its leader sent heartbeats too rarely. heartbeat is the last one that the
// server received in a term, and voteRequest is its first RequestVote in the next term.
func (s *serverHistory) examineTimeoutAfterHeartbeat(heartbeat, voteRequest *rpc) {
	if s.hasUnknownRPCs {
		return // an RPC such as TimeoutNow may have started the election
	}
	leader := heartbeat.from
	isFromScenario := len(leader.starts) == 0 // the test impersonated a leader
	if isFromScenario || !s.isUndisturbed(heartbeat.deliverEvent, voteRequest.sendEvent) {
		return
	}

	gap := s.timeBetween(heartbeat.deliverEvent, voteRequest.sendEvent)
	if gap < minElectionTimeout {
		s.addFinding(factStoodDespiteHeartbeats, voteRequest.sendEvent,
			"%s stood for election %v after a request of its leader %s", s, gap, leader)
	} else if isLeaderIdle(heartbeat, voteRequest.sendEvent) {
		s.addFinding(factStoodBetweenHeartbeats, voteRequest.sendEvent,
			"%s stood for election after %v, in which its leader %s sent it nothing",
			s, gap, leader)
	}
}

// isLeaderIdle reports whether a leader sent a follower no request between heartbeat and the event
// untilEvent, although the leader was running, received the reply, and saw no later term.
func isLeaderIdle(heartbeat *rpc, untilEvent int) bool {
	leader := heartbeat.from
	gotReply := heartbeat.returnEvent != noEvent && heartbeat.returnEvent < untilEvent
	if !gotReply || !leader.isUndisturbed(heartbeat.sendEvent, untilEvent) {
		return false
	}
	for _, msg := range leader.arrivalsBetween(heartbeat.sendEvent, untilEvent) {
		if max(msg.term, msg.replyTerm) > heartbeat.term {
			return false
		}
	}
	for _, call := range leader.outgoing {
		isInGap := call.sendEvent > heartbeat.sendEvent && call.sendEvent < untilEvent
		if isInGap && call.to == heartbeat.to {
			return false
		}
	}
	return true
}

// examineLastCandidacy looks for a candidate whose election timer never fires again: its last
// request of the run is a RequestVote, and the run then continued for at least maxElectionTimeout
// without a reason to reset the timer.
func (s *serverHistory) examineLastCandidacy() {
	if len(s.outgoing) == 0 {
		return
	}
	last := s.outgoing[len(s.outgoing)-1]
	if !last.isVoteRequest() || s.lastPreVoteEvent > last.sendEvent {
		return
	}
	end := s.lastEvent()
	silence := s.timeBetween(last.sendEvent, end)
	if silence < maxElectionTimeout || !s.isUndisturbed(last.sendEvent, end) {
		return
	}

	timerWasReset := slices.ContainsFunc(s.arrivalsBetween(last.sendEvent, end), s.mayResetTimer)
	if !timerWasReset && s.stateAfter(end).term <= last.term {
		s.addFinding(factStoodOnlyOnce, end,
			"%s asked for votes, and then neither led nor asked again for %v", s, silence)
	}
}

// mayResetTimer reports whether an incoming message may legitimately reset the server's election
// timer. That is true of all requests except those with an outdated term and refused vote
// requests.
func (s *serverHistory) mayResetTimer(msg arrival) bool {
	isOutdated := known(msg.term) && msg.replyTerm > msg.term
	isRefusedVote := msg.isVoteRequest() && msg.isRefused
	return msg.to == s && !isOutdated && !isRefusedVote
}

// hasRival reports whether another server has stood for election in a term, too.
func (s *serverHistory) hasRival(term int) bool {
	return slices.ContainsFunc(s.nodes, func(other *serverHistory) bool {
		return other != s && indexByTerm(other.firstVoteRequests())[term] != nil
	})
}
