package evidence

import (
	"6.824/labrpc/labtest/contract"
	"6.824/raft/rafttest/names"
)

// examineRoleChanges looks for a leader or candidate that does not become a follower when it
// learns of a later term, or hears from the leader of its own term (Raft paper, Figure 2, Rules
// for Servers).
func (s *serverHistory) examineRoleChanges() {
	roleNames := s.inferRoleNames()

	// Case 1: the term increased, but the role did not change.
	for before, changed := range s.stateChanges() {
		after := s.stateAfter(changed.event) // the role may change just after the term
		role, isLeaderOrCandidate := roleNames[after.role]
		if !isLeaderOrCandidate || after.role != before.role ||
			!known(before.term, after.votedFor) {
			continue
		}
		startedElection := after.votedFor == s.id()
		if after.term > before.term && !startedElection {
			s.addFinding(factRoleKept, after.event,
				"%s entered term %d, and kept the role of a %s", s, after.term, role)
		}
	}

	// Case 2: the server accepted an AppendEntries of its own term, but the role did not change.
	for _, call := range s.incoming {
		if call.kind != names.AppendRPC || !call.isAccepted || call.from == s {
			continue
		}
		before, after := s.statesAround(call)
		role, isLeaderOrCandidate := roleNames[after.role]
		if isLeaderOrCandidate && after.role == before.role && before.term == call.term {
			s.addFinding(factRoleKept, call.replyEvent,
				"%s heard the leader of term %d, and kept the role of a %s", s, call.term, role)
		}
	}
}

// inferRoleNames maps values of the server's role field, such as "2", to "candidate" or "leader".
// It infers the role from the requests that the server sent while the field had each value.
// Because the field may have been misidentified, it omits the field's initial value and any value
// seen in both roles.
func (s *serverHistory) inferRoleNames() map[string]contract.Message {
	candidateValues := s.roleValuesWhenSending(s.firstVoteRequests())
	leaderValues := s.roleValuesWhenSending(s.firstLeaderRequests())

	roleNames := map[string]contract.Message{}
	for value := range candidateValues {
		if !leaderValues[value] {
			roleNames[value] = contract.Say("candidate")
		}
	}
	for value := range leaderValues {
		if !candidateValues[value] {
			roleNames[value] = contract.Say("leader")
		}
	}
	if len(s.states) > 0 {
		delete(roleNames, s.states[0].role)
	}
	return roleNames
}

// roleValuesWhenSending returns the set of values that the role field had when calls were sent.
func (s *serverHistory) roleValuesWhenSending(calls []*rpc) map[string]bool {
	values := map[string]bool{}
	for _, call := range calls {
		state := s.stateAfter(call.sendEvent)
		if state.role != "" && state.term == call.term && s.isUndisturbedAt(call.sendEvent) {
			values[state.role] = true
		}
	}
	return values
}
