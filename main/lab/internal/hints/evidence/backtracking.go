package evidence

import "6.824/raft/rafttest/names"

// stuckAfterRepeats is the number of consecutive repeats of a refused request after which a leader
// is considered stuck.
const stuckAfterRepeats = 8

// examineBacktracking looks for a leader that does not decrease nextIndex when a follower refuses
// its AppendEntries (Raft paper, §5.3).
func (s *serverHistory) examineBacktracking() {
	// Both maps are keyed by follower.
	previousCalls := map[*serverHistory]*rpc{}
	repeats := map[*serverHistory]int{}

	for _, call := range s.outgoing {
		if call.kind != names.AppendRPC || call.returnEvent == noEvent {
			continue
		}
		previous := previousCalls[call.to]
		if previous != nil && call.sendEvent < previous.returnEvent {
			continue // sent before the previous reply arrived
		}
		previousCalls[call.to] = call

		if previous == nil || !isRefusedRepeat(call, previous) {
			repeats[call.to] = 0
			continue
		}
		repeats[call.to]++
		if repeats[call.to] == stuckAfterRepeats {
			s.explainStuckLeader(call)
		}
	}
}

// isRefusedRepeat reports whether call has the same term and PrevLogIndex as the previous call,
// and was refused for a reason other than an outdated term.
func isRefusedRepeat(call, previous *rpc) bool {
	hasSameIndex := known(call.logIndex) && call.logIndex == previous.logIndex
	isLogMismatch := call.isRefused && call.replyTerm <= call.term
	return hasSameIndex && call.term == previous.term && isLogMismatch
}

// explainStuckLeader adds the most specific finding for a leader that keeps repeating call.
func (s *serverHistory) explainStuckLeader(call *rpc) {
	state := s.stateAfter(call.sendEvent)
	prevIndex := call.logIndex
	follower := call.to.id()
	match := unknown
	if follower < len(state.matchIndex) {
		match = state.matchIndex[follower]
	}

	switch {
	case prevIndex > 0 && prevIndex <= match:
		s.addFinding(factMatchBeyondReplies, call.sendEvent,
			"%s had matchIndex[%d] = %v, while that server kept refusing the previous index %d",
			s, follower, match, prevIndex)
	case prevIndex > 0 && prevIndex <= state.snapshotIndex:
		s.addFinding(factSnapshotNeverSent, call.sendEvent,
			"%s kept sending %s the previous index %d, which it refused. Only a snapshot has "+
				"the entries before that", s, call.to, prevIndex)
	default:
		s.addFinding(factRefusedRequestRepeated, call.sendEvent,
			"%s kept sending %s the previous index %d, which it refused", s, call.to, prevIndex)
	}
}
