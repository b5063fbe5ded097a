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

// examineElectionTimeouts looks for election timeouts that are not random (§5.2), or that expire
// although the server has a live leader.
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

		if len(timeouts) == timeoutSampleSize && slices.Min(timeouts) == slices.Max(timeouts) {
			s.addFinding(factTimeoutsAllEqual, voteRequest.sendEvent,
				"%s stood for election again after %v, %d times", s, timeouts[0], len(timeouts))
		}
		for _, a := range slices.Backward(s.arrivalsBetween(previousEvent, voteRequest.sendEvent)) {
			if s.isRequestFromLeader(a) && a.term == voteRequest.term-1 {
				s.examineTimeoutAfterHeartbeat(a.rpc, voteRequest)
				break
			}
		}
	}
}

// examineTimeoutAfterHeartbeat examines the time between the last heartbeat that the server got in
// a term, and its first RequestVote in the next term.
func (s *serverHistory) examineTimeoutAfterHeartbeat(heartbeat, voteRequest *rpc) {
	if s.hasUnknownRPCs {
		return // an RPC such as TimeoutNow may have started the election
	}
	leader := heartbeat.from
	isFromScenario := len(leader.starts) == 0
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

// isLeaderIdle reports whether the sender of a heartbeat sent that follower nothing more until an
// event, although it was running, had got the reply, and had not heard of a later term.
func isLeaderIdle(heartbeat *rpc, until int) bool {
	leader := heartbeat.from
	gotReply := heartbeat.returnEvent != noEvent && heartbeat.returnEvent < until
	if !gotReply || !leader.isUndisturbed(heartbeat.sendEvent, until) {
		return false
	}
	for _, a := range leader.arrivalsBetween(heartbeat.sendEvent, until) {
		if max(a.term, a.replyTerm) > heartbeat.term {
			return false
		}
	}
	for _, call := range leader.outgoing {
		isInGap := call.sendEvent > heartbeat.sendEvent && call.sendEvent < until
		if isInGap && call.to == heartbeat.to {
			return false
		}
	}
	return true
}

// examineLastCandidacy looks for a candidate whose election timer never fires again: its last
// request of the run is a RequestVote, and nothing has reset its timer for a long time since.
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

// mayResetTimer reports whether an arrival may rightly reset the server's election timer. Any
// request may, unless its term is outdated or it asks for a vote that the server refuses.
func (s *serverHistory) mayResetTimer(a arrival) bool {
	isOutdated := known(a.term) && a.replyTerm > a.term
	isRefusedVote := a.isVoteRequest() && a.isRefused
	return a.to == s && !isOutdated && !isRefusedVote
}
